package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.VersionConflictException;
import dev.clockwise.topology.internal.document.Replication;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a router's changes to the replication section of the topology, one at a time, and reports what blocks them.
 * Confined to one event loop.
 */
final class MembershipPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationSupervisor.class);
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final TopologySource source;
    private final FleetLoop loop;
    private final ReplicationMeter meter;

    /** The version that the last proposal tried to replace. */
    private long proposedVersion = -1;

    MembershipPublisher(TopologySource source, FleetLoop loop, ReplicationMeter meter) {
        this.source = source;
        this.loop = loop;
        this.meter = meter;
    }

    /** Returns whether this membership is the latest and no replacement has been proposed. */
    boolean canPropose(Membership membership) {
        return proposedVersion != membership.version()
                && source.current().version() == membership.version()
                && !loop.isClosed();
    }

    /**
     * Publishes a new replication state by compare-and-set, which also aborts any move. {@code onPublished} runs only
     * on success.
     */
    void propose(Membership membership, Replication replicationState, String description, Runnable onPublished) {
        proposeIf(membership, replicationState, description, () -> true, onPublished);
    }

    /**
     * Like {@link #propose}, but withdraws the change if the thread-safe condition has ended when the store responds.
     */
    void proposeIf(
            Membership membership,
            Replication replicationState,
            String description,
            BooleanSupplier isNeeded,
            Runnable onPublished) {
        if (!canPropose(membership)) {
            return;
        }
        proposedVersion = membership.version();
        CompletionStage<?> unused = source.proposeIf(
                        membership.version(),
                        membership.revision().thenMembers(replicationState),
                        "router: " + description,
                        isNeeded)
                .whenCompleteAsync(
                        (revision, error) -> {
                            if (error == null) {
                                LOG.info("published version {}: {}", revision.version(), description);
                                onPublished.run();
                            } else if (!(ReplicationException.unwrap(error) instanceof VersionConflictException)) {
                                onPublishFailed(membership, description, error);
                            }
                        },
                        loop.eventLoop());
    }

    private void onPublishFailed(Membership membership, String description, Throwable error) {
        if (!(ReplicationException.unwrap(error) instanceof CancellationException)) {
            reportPublishFailure(description, ReplicationException.of(error).text());
        }
        loop.schedule(
                RETRY_DELAY_NANOS,
                () -> proposedVersion = proposedVersion == membership.version() ? -1 : proposedVersion);
    }

    void reportPublishFailure(String description, String cause) {
        reportProblem("this router cannot publish that " + description + " (" + cause
                + "): check its connection and write access to " + source.name());
    }

    /** Logs a problem unless it repeats the previous one. */
    void reportProblem(String message) {
        if (!message.equals(meter.problem)) {
            meter.problem = message;
            LOG.warn("{}", message);
        }
    }
}
