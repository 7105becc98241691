package dev.clockwise.router.cluster;

import java.util.List;
import java.util.Set;

/**
 * One line of {@code CLUSTER NODES}. Immutable.
 *
 * @param id the cluster's own id of 40 digits
 * @param server {@code HOST:PORT} where a client reaches it; its id in a topology. Without an address, it is
 *     {@code noaddr-} and the start of the id
 * @param ip as the nodes know it; it may be empty
 * @param hostname as it announces it; it may be empty
 * @param primaryId the id of its primary; empty unless it is a replica
 * @param epoch its config epoch
 * @param slots the slots that it owns, as ranges
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record ClusterMember(
        String id,
        String server,
        String ip,
        String hostname,
        int port,
        int busPort,
        Set<String> flags,
        String primaryId,
        long epoch,
        List<Range> slots) {

    static final String NO_ADDRESS_PREFIX = "noaddr-";

    /** The slots from one to another, both included. */
    public record Range(int first, int last) {}

    /** Whether it is a primary whose address the cluster knows. It may own no slot. */
    public boolean isPrimary() {
        return flags.contains("master") && !flags.contains("handshake") && hasAddress();
    }

    /** Returns whether the cluster knows its address. A node loses it when it restarts without its {@code nodes.conf}. */
    public boolean hasAddress() {
        return port > 0 && !flags.contains("noaddr");
    }

    /** Whether it copies a primary. */
    public boolean isReplica() {
        return !primaryId.isEmpty();
    }

    /** Whether a majority of primaries cannot reach it. */
    public boolean hasFailed() {
        return flags.contains("fail");
    }

    /** Whether it has failed, or the node that was asked cannot reach it. */
    public boolean isSuspected() {
        return hasFailed() || flags.contains("fail?");
    }

    /** How many slots it owns. */
    public int slotCount() {
        return slots.stream()
                .mapToInt(range -> range.last() - range.first() + 1)
                .sum();
    }
}
