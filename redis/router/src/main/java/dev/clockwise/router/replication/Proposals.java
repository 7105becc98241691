package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.Replication;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes a router's changes of the replication section, one at a time, and reports what blocks them. Used in one event loop. */
final class Proposals {

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final TopologySource source;
    private final FleetLoop loop;
    private final ReplicationMeter meter;

    /** A proposal to replace this version is on its way, or has ended. */
    private long proposed = -1;

    Proposals(TopologySource source, FleetLoop loop, ReplicationMeter meter) {
        this.source = source;
        this.loop = loop;
        this.meter = meter;
    }

    /** Whether this version is the newest one, and nothing is proposed in its place. */
    boolean isOpen(Membership under) {
        return proposed != under.version() && source.current().version() == under.version() && !loop.isClosed();
    }

    /** Proposes a section by compare-and-set, and ends a move with that. {@code published} runs only if this proposal wins. */
    void propose(Membership under, Replication section, String what, Runnable published) {
        if (!isOpen(under)) {
            return;
        }
        proposed = under.version();
        CompletionStage<?> unused = source.propose(
                        under.version(), under.revision().thenMembers(section), "router: " + what)
                .whenCompleteAsync(
                        (revision, problem) -> {
                            if (problem == null) {
                                LOG.info("published version {}: {}", revision.version(), what);
                                published.run();
                            } else if (!(StepException.cause(problem) instanceof VersionConflictException)) {
                                failed(under, what, problem);
                            }
                        },
                        loop.loop());
    }

    private void failed(Membership under, String what, Throwable problem) {
        report("this router cannot publish that " + what + " ("
                + StepException.of(problem).text() + "): check that it reaches " + source.name()
                + " and may write there");
        loop.after(RETRY_NANOS, () -> proposed = proposed == under.version() ? -1 : proposed);
    }

    /** Logs a problem, unless it is the last one again. */
    void report(String problem) {
        if (!problem.equals(meter.problem)) {
            meter.problem = problem;
            LOG.warn("{}", problem);
        }
    }
}
