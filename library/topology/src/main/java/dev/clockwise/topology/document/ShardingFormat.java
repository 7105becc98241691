package dev.clockwise.topology.document;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.text.Formatting;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes {@code shardPrefixes} and {@code unshardedNode}, which every placement accepts.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ShardingFormat {

    static final String PREFIXES = "shardPrefixes";
    static final String NODE = "unshardedNode";

    private ShardingFormat() {}

    /** Returns null if the placement has neither option. */
    static @Nullable Sharding read(Mapping placement) {
        if (placement.find(PREFIXES) == null && placement.find(NODE) == null) {
            return null;
        }
        Value list = placement.require("a placement with " + NODE, PREFIXES);
        List<String> prefixes = list.sequence(PREFIXES).items().stream()
                .map(item -> item.text("a shard prefix"))
                .toList();
        Value node = placement.find(NODE);
        if (node == null) {
            throw list.place()
                    .error(PREFIXES + " needs a node for all other keys: add \"" + NODE + ": ID\" to the placement");
        }
        String id = node.text(NODE);
        return list.place().check(() -> Sharding.of(prefixes, id), "");
    }

    static void write(Sharding sharding, MappingWriter placement) {
        placement.texts(PREFIXES, sharding.prefixes()).text(NODE, sharding.unshardedNode());
    }

    /** Returns the note that accompanies the shares of a topology with unsharded keys. */
    public static Optional<String> note(Topology topology) {
        return topology.sharding()
                .map(sharding -> "Shares cover only the sharded keys ("
                        + (sharding.prefixes().isEmpty()
                                ? "no prefix"
                                : Formatting.list(
                                        sharding.prefixes().stream()
                                                .map(Formatting::quoted)
                                                .toList(),
                                        5))
                        + "). All other keys are on " + Formatting.escape(sharding.unshardedNode()) + ".");
    }

    /** Throws {@link IllegalArgumentException} unless the unsharded keys have an active standalone node. */
    public static void validate(Topology topology) {
        topology.sharding().map(Sharding::unshardedNode).ifPresent(id -> {
            Node node = topology.node(id)
                    .filter(Node::isActive)
                    .orElseThrow(() -> new IllegalArgumentException(NODE + " must be a node with a weight above 0 (was "
                            + Formatting.quoted(id) + "): keep that node, or name another with --unsharded-node ID"));
            if (TopologyReader.isCluster(node)) {
                throw new IllegalArgumentException(
                        "a Redis Cluster shards every key: remove " + PREFIXES + " and " + NODE);
            }
        });
    }
}
