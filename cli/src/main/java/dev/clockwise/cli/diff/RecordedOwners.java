package dev.clockwise.cli.diff;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.OwnerLines;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.KeyDifference;
import dev.clockwise.difference.NodeMatch;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Owners that some program gave, compared with a placement as they are read. Memory does not grow with the keys. */
final class RecordedOwners {

    /** How many keys are kept for trying changes, and how many bytes they may have together. */
    private static final int KEPT_KEYS = 10_000;

    private static final int KEPT_BYTES = 16 << 20;

    /** The most owners that are no node of the topology. */
    private static final int MOST_UNMATCHED = 10_000;

    private final String name;
    private final NodeMatch match;
    private final KeyDifference counted;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<String> owners = new ArrayList<>();
    private final Map<String, Node> known = new LinkedHashMap<>();
    private final List<Node> unmatched = new ArrayList<>();
    private final List<NodeMatch.Pair> byAddress = new ArrayList<>();
    private long keptBytes;
    private Node current = Node.NONE;

    private RecordedOwners(String name, Placement placement) {
        this.name = name;
        this.match = NodeMatch.with(placement.topology());
        this.counted = new KeyDifference(placement, (bytes, offset, length) -> current);
    }

    static RecordedOwners read(KeySource source, Placement placement, Terminal terminal) {
        RecordedOwners recorded = new RecordedOwners(source.name(OwnerLines.KIND), placement);
        OwnerLines.read(source, terminal, id -> placement.topology().node(id).isPresent(), recorded::add);
        if (recorded.keys.isEmpty()) {
            throw new Fault(recorded.name + " holds no owners: write a key, a tab and its owner on each line");
        }
        return recorded;
    }

    private void add(byte[] key, String owner) {
        current = known.computeIfAbsent(owner, this::node);
        counted.add(key, 0, key.length);
        if (keys.size() < KEPT_KEYS && keptBytes < KEPT_BYTES) {
            keptBytes += key.length;
            keys.add(key);
            owners.add(current.id());
        }
    }

    /** An owner under the id that it has in the topology. */
    private Node node(String id) {
        Node owner = Node.of(id);
        Optional<NodeMatch.Pair> pair = match.of(owner);
        if (pair.isPresent()) {
            pair.filter(NodeMatch.Pair::isByAddress).ifPresent(byAddress::add);
            return Node.of(pair.get().matched().id());
        }
        if (unmatched.size() == MOST_UNMATCHED) {
            throw new Fault(name + " must name at most " + Wording.count(MOST_UNMATCHED)
                    + " owners that are not in the topology (has more): put the key first and its owner second");
        }
        unmatched.add(owner);
        return owner;
    }

    /** All keys, counted. */
    KeyDifference counted() {
        return counted;
    }

    /** The first keys. */
    List<byte[]> keys() {
        return keys;
    }

    /** The owners of the first keys. */
    List<String> owners() {
        return owners;
    }

    /** How many different nodes own keys. */
    int nodes() {
        return (int) known.values().stream().map(Node::id).distinct().count();
    }

    /** The owners that are no node of the topology, and those that are one by an address. */
    DiffReport.Nodes matched() {
        return new DiffReport.Nodes(List.of(), unmatched, byAddress);
    }
}
