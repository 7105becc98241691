package dev.clockwise.router.monitor;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Fencing;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.identity.Verdict;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.replication.ReplicationException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A condition that makes all writes to a node fail, and possibly its reads too. */
record NodeFault(HealthCause cause, String detail, boolean failsReads) {

    /**
     * Matches connection failures that show the server is running: an error reply, or the wrong role, credentials or
     * certificate.
     */
    private static final Pattern REFUSED_BY_SERVER =
            Pattern.compile("(?!.*timed out)([A-Z]{3,} |it is a |it requires |its fence cannot be read ).*");

    static final NodeFault WRITE_TIMEOUT =
            new NodeFault(HealthCause.NODE_REFUSES, "writes are timing out, possibly because of CLIENT PAUSE", false);

    /** Classifies the reason why the router cannot connect to a node. */
    static NodeFault ofConnectFailure(Node node, String reason) {
        HealthCause cause = HealthCause.NODE_DOWN;
        if (reason.equals(ReplicationException.DATA_LOST_REASON)) {
            cause = HealthCause.NODE_FLUSHED;
        } else if (reason.startsWith(Verdict.PROBLEM_PREFIX)) {
            cause = HealthCause.WRONG_SERVER;
        } else if (reason.startsWith(Fencing.FENCED_REASON_PREFIX)) {
            cause = HealthCause.STALE_TOPOLOGY;
        } else if (NodeAddress.of(node).host().equals(NodeAddress.UNKNOWN_HOST)) {
            cause = HealthCause.UNCOVERED_SLOTS;
        } else if (REFUSED_BY_SERVER.matcher(reason).matches()) {
            cause = HealthCause.NODE_REFUSES;
        }
        return new NodeFault(cause, reason, true);
    }

    /**
     * Classifies the error reply to a probe write. Returns null for errors that may be specific to the probe, such as
     * {@code NOPERM}.
     */
    static @Nullable NodeFault ofWriteError(String error) {
        String detail = Failure.sanitize(error);
        return switch (error.split(" ", 2)[0]) {
            case "OOM", "MISCONF", "NOREPLICAS", "READONLY" -> new NodeFault(HealthCause.NODE_REFUSES, detail, false);
            case "BUSY", "LOADING", "MASTERDOWN", "NOAUTH" -> new NodeFault(HealthCause.NODE_REFUSES, detail, true);
            case "CLUSTERDOWN" -> new NodeFault(HealthCause.CLUSTER_DOWN, detail, !error.contains("accepts read"));
            default -> null;
        };
    }
}
