package dev.clockwise.router.node;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import org.jspecify.annotations.Nullable;

/**
 * A node at its address. Two topologies mean the same server if its endpoints are equal, whatever its weight is.
 *
 * @param id the node's id
 * @param address its address as the document has it
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record Endpoint(String id, @Nullable String address) {

    /** The endpoint of a node. */
    public static Endpoint of(Node node) {
        return new Endpoint(node.id(), node.address());
    }

    /** Whether a topology has this node at this address. */
    public boolean isIn(Topology topology) {
        return topology.node(id).map(Endpoint::of).filter(this::equals).isPresent();
    }

    /** Only the id: the address may hold a password. */
    @Override
    public String toString() {
        return id;
    }
}
