package dev.clockwise.mover.history;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import java.util.Objects;

/**
 * One move: consecutive versions that have a next topology.
 *
 * @param last its last revision, which is the hold if the move has cut over
 * @param command the command that published the cutover; empty if unknown
 */
public record MoveRecord(long firstVersion, Revision last, boolean cutOver, String command) {
    public Topology before() {
        return last.topology();
    }

    public Topology after() {
        return last.next().orElseThrow();
    }

    public boolean includes(long version) {
        return version >= firstVersion && version <= last.version();
    }

    public boolean changesDatabases() {
        return before().databases() != after().databases();
    }

    /** Returns the keys to delete afterward, as a movement from the servers that have them to their owners. */
    public MovingKeys leftovers() {
        MovingKeys moving =
                MovingKeys.of(before(), after()).withCopies(last.storedReplicas(), last.nextStoredReplicas());
        return cutOver ? moving : moving.reversed();
    }

    /** Returns whether each key has moved to one standalone server, so that its original is its only other copy. */
    public boolean hasSoleOwners() {
        return cutOver && last.nextStoredReplicas() == 1 && !ClusterReference.isCluster(after());
    }

    /** Returns whether this move led to a topology, in which the address {@code embedded} matches any new server. */
    public boolean ledTo(Topology requested) {
        Topology resolved = requested;
        for (Node node : requested.nodes()) {
            String address = after().node(node.id()).map(Node::address).orElse(null);
            if (NodeAddress.EMBEDDED.equals(node.address())
                    && before().nodes().stream().noneMatch(old -> Objects.equals(old.address(), address))) {
                resolved = resolved.with(node.withAddress(address));
            }
        }
        return resolved.equalsIgnoringEpoch(after());
    }

    /** Returns the topology that reverses the move, including its change of the replication factor. */
    public Topology reverseTopology() {
        return last.nextStoredReplicas() > 1 ? before().withReplicas(last.storedReplicas()) : before();
    }
}
