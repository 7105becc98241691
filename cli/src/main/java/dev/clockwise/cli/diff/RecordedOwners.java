package dev.clockwise.cli.diff;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.OwnerFileReader;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.internal.KeyDifference;
import dev.clockwise.difference.internal.NodeMatch;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads key owners recorded from another program and compares them with a placement, in bounded memory. */
final class RecordedOwners {

    /** Maximum number of keys retained for diagnosing a difference. */
    private static final int MAX_RETAINED_KEYS = 10_000;

    private static final int MAX_RETAINED_BYTES = 16 << 20;

    /** Maximum number of distinct owners that match no node in the topology. */
    private static final int MAX_UNMATCHED_OWNERS = 10_000;

    private final String name;
    private final NodeMatch match;
    private final KeyDifference difference;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<String> owners = new ArrayList<>();
    private final Map<String, Node> nodesByOwnerName = new LinkedHashMap<>();
    private final List<Node> unmatched = new ArrayList<>();
    private final List<NodeMatch.Pair> byAddress = new ArrayList<>();
    private long retainedBytes;
    private Node currentOwner = Node.NONE;

    private RecordedOwners(String name, Placement placement) {
        this.name = name;
        this.match = NodeMatch.with(placement.topology());
        this.difference = new KeyDifference(placement, (bytes, offset, length) -> currentOwner);
    }

    static RecordedOwners read(KeySource source, Placement placement, Terminal terminal) {
        RecordedOwners recorded = new RecordedOwners(source.name(OwnerFileReader.INPUT_KIND), placement);
        OwnerFileReader.read(
                source, terminal, id -> placement.topology().node(id).isPresent(), recorded::add);
        if (recorded.keys.isEmpty()) {
            throw new CliException(recorded.name
                    + " contains no owners: each line must have a key, a tab or comma, and the key's owner");
        }
        return recorded;
    }

    private void add(byte[] key, String owner) {
        currentOwner = nodesByOwnerName.computeIfAbsent(owner, this::resolveOwner);
        difference.add(key, 0, key.length);
        if (keys.size() < MAX_RETAINED_KEYS && retainedBytes < MAX_RETAINED_BYTES) {
            retainedBytes += key.length;
            keys.add(key);
            owners.add(currentOwner.id());
        }
    }

    /** Maps a recorded owner name to the matching topology node, or records it as unmatched. */
    private Node resolveOwner(String id) {
        Node owner = Node.of(id);
        Optional<NodeMatch.Pair> pair = match.of(owner);
        if (pair.isPresent()) {
            pair.filter(NodeMatch.Pair::isByAddress).ifPresent(byAddress::add);
            return Node.of(pair.get().matched().id());
        }
        if (unmatched.size() == MAX_UNMATCHED_OWNERS) {
            throw new CliException(
                    name + " has more than " + Formatting.count(MAX_UNMATCHED_OWNERS)
                            + " owners that are not in the topology: check that each line has the key first and its owner second");
        }
        unmatched.add(owner);
        return owner;
    }

    /** Returns the comparison over all keys. */
    KeyDifference difference() {
        return difference;
    }

    /** Returns the keys retained for diagnosis. */
    List<byte[]> keys() {
        return keys;
    }

    /** Returns the recorded owners of the retained keys. */
    List<String> owners() {
        return owners;
    }

    /** Returns the number of distinct owners. */
    int nodeCount() {
        return (int) nodesByOwnerName.values().stream().map(Node::id).distinct().count();
    }

    /** Returns the owners that match no topology node, and those that match only by address. */
    DiffReport.NodeMapping nodeMapping() {
        return new DiffReport.NodeMapping(List.of(), unmatched, byAddress);
    }
}
