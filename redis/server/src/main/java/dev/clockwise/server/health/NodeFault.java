package dev.clockwise.server.health;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Fencing;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.replication.StepException;
import dev.clockwise.router.route.HealthCause;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The reason why a node fails all writes that are routed to it, and whether it fails reads too. */
record NodeFault(HealthCause cause, String detail, boolean failsReads) {

    /** Matches the connect failures of a running server: an error reply, or the wrong role, login or certificate. */
    private static final Pattern REFUSED_BY_SERVER =
            Pattern.compile("(?!.*timed out)([A-Z]{3,} |it is a |it wants |it does not report ).*");

    static final NodeFault WRITE_TIMEOUT =
            new NodeFault(HealthCause.NODE_REFUSES, "writes time out, as under CLIENT PAUSE", false);

    /** Classifies the reason why the router cannot connect to a node. */
    static NodeFault ofConnectFailure(Node node, String reason) {
        HealthCause cause = HealthCause.NODE_DOWN;
        if (reason.equals(StepException.LOST_TEXT)) {
            cause = HealthCause.NODE_FLUSHED;
        } else if (reason.startsWith(Fencing.FENCED)) {
            cause = HealthCause.STALE_TOPOLOGY;
        } else if (NodeAddress.of(node).host().equals(NodeAddress.UNKNOWN_HOST)) {
            cause = HealthCause.UNCOVERED_SLOTS;
        } else if (REFUSED_BY_SERVER.matcher(reason).matches()) {
            cause = HealthCause.NODE_REFUSES;
        }
        return new NodeFault(cause, reason, true);
    }

    /** Classifies the error reply to a write. Returns null if it says nothing about other keys, as with {@code NOPERM}. */
    static @Nullable NodeFault ofWriteError(String error) {
        String detail = Failure.shown(error);
        return switch (error.split(" ", 2)[0]) {
            case "OOM", "MISCONF", "NOREPLICAS", "READONLY" -> new NodeFault(HealthCause.NODE_REFUSES, detail, false);
            case "BUSY", "LOADING", "MASTERDOWN", "NOAUTH" -> new NodeFault(HealthCause.NODE_REFUSES, detail, true);
            case "CLUSTERDOWN" -> new NodeFault(HealthCause.CLUSTER_DOWN, detail, !error.contains("accepts read"));
            default -> null;
        };
    }
}
