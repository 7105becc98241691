package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Keys that a node holds before it gains them. After the change it serves their values, however old they are. The figures
 * come from a sample.
 *
 * @param found the nodes with such keys, in the order of their ids
 * @param unchecked the ids of the nodes that gain keys, but gave no sample
 */
public record OldValues(List<Holder> found, List<String> unchecked) {
    /** Nothing found, and nothing left out. */
    public static final OldValues NONE = new OldValues(List.of(), List.of());

    private static final int SAMPLE = 10_000;

    /**
     * A node that holds keys which it gains.
     *
     * @param node the node
     * @param keys so many such keys were seen
     * @param seen the size of the sample
     * @param complete whether the sample had all keys of the node
     */
    public record Holder(Node node, long keys, long seen, boolean complete) {
        /** The finding, for people. */
        public String sentence() {
            return "node " + node.quotedId() + " already holds " + (complete ? "" : "at least ")
                    + Wording.plural(keys, "key")
                    + " that it gains (counted among " + (complete ? "all its " : "a sample of ")
                    + Wording.plural(seen, "key")
                    + "), so old values can come back";
        }
    }

    /** Asks these nodes before a change is made to the document of that version. It waits for two seconds at most, and no node can make it fail. */
    public static OldValues ask(List<Node> gaining, Placement before, Placement after, long version) {
        try (Nodes nodes = Nodes.open(gaining, version, options -> options)) {
            return new Search(nodes, before, after, Set.of(), () -> true).at(gaining, Duration.ofSeconds(2));
        }
    }

    /** Writes its fields into the object that is open. */
    public Json write(Json json) {
        return json.array(
                        "found",
                        found,
                        each -> json.object(() -> json.node("id", each.node())
                                .number("keys", each.keys())
                                .number("seen", each.seen())
                                .flag("complete", each.complete())))
                .array("unchecked", unchecked, json::text);
    }

    /**
     * One search.
     *
     * @param rerouted ids of nodes whose newest values lie at stand-ins
     * @param early whether clients still write by the placement before; what is seen later proves nothing
     */
    public record Search(Nodes nodes, Placement before, Placement after, Set<String> rerouted, BooleanSupplier early) {
        /** Samples these nodes. */
        public OldValues at(List<Node> gaining, Duration patience) {
            long end = System.nanoTime() + patience.toNanos();
            Map<Node, Holder> samples = new ConcurrentHashMap<>();
            BlockingNodeClient.each(gaining, node -> {
                long left = end - System.nanoTime();
                if (left > 0) {
                    try (BlockingNodeClient client = new BlockingNodeClient(nodes, node, left)) {
                        sample(client, samples);
                    } catch (MoveException ignored) {
                        // What was seen until now counts. A node without a sample is reported as unchecked.
                    }
                }
            });
            return new OldValues(
                    samples.values().stream()
                            .filter(each -> each.keys() > 0)
                            .sorted(Comparator.comparing(each -> each.node().id(), Node.ID_ORDER))
                            .toList(),
                    gaining.stream()
                            .filter(node -> !samples.containsKey(node))
                            .map(Node::id)
                            .sorted(Node.ID_ORDER)
                            .toList());
        }

        private void sample(BlockingNodeClient client, Map<Node, Holder> samples) {
            Node node = client.node();
            Map<Node, Boolean> sources = new HashMap<>();
            long keys = 0;
            while (client.hasKeys(SAMPLE)) {
                long gained = client.nextKeys().stream()
                        .filter(key -> after.owner(key).id().equals(node.id()))
                        .filter(key ->
                                sources.computeIfAbsent(before.owner(key), owner -> servesElsewhere(owner, node)))
                        .count();
                if (!early.getAsBoolean() || (keys == 0 && gained > 0 && isServedAlready(client))) {
                    return;
                }
                keys += gained;
                samples.put(node, new Holder(node, keys, client.seen(), client.sawAll()));
            }
        }

        private boolean servesElsewhere(Node owner, Node heir) {
            return !owner.isNone()
                    && !owner.id().equals(heir.id())
                    && !rerouted.contains(owner.id())
                    && !Nodes.place(owner).equals(Nodes.place(heir));
        }

        /** Another router may have made the change first. Then its clients have written here with good right. */
        private boolean isServedAlready(BlockingNodeClient client) {
            String role = Presence.role(after.topology(), client.node());
            return Presence.in(client.clients()).stream()
                    .anyMatch(plate -> plate.serves().equals(role));
        }
    }
}
