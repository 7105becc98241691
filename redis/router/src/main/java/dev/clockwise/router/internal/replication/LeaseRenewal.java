package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.topology.TopologySource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms the router's topology version with the store when the servers' confirmations are about to become
 * insufficient (rule K19 in specs/design/replication.md), and logs when the router is isolated. Confined to one event
 * loop.
 */
final class LeaseRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationSupervisor.class);

    /** How long before the lease expires the store is asked. Polls renew the lease earlier, so they normally suffice. */
    private static final long RENEWAL_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2500);

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final FleetLoop loop;
    private final TopologySource source;
    private String storeProblem = "no response";
    private boolean reading;
    private boolean isolated;

    LeaseRenewal(FleetLoop loop, TopologySource source) {
        this.loop = loop;
        this.source = source;
    }

    void check(Membership membership) {
        if (!reading && loop.readLeaseExpiresWithin(RENEWAL_MARGIN_NANOS)) {
            reading = true;
            long requestedAtNanos = loop.nanoTime();
            CompletionStage<?> unused = source.readNewest()
                    .whenCompleteAsync(
                            (newest, error) -> {
                                storeProblem = error == null
                                        ? "it has a newer version"
                                        : ReplicationException.of(error).text();
                                if (error == null
                                        && newest.version() <= loop.table().version()) {
                                    loop.onVersionConfirmedByStore(requestedAtNanos);
                                }
                                loop.schedule(RETRY_DELAY_NANOS, () -> reading = false);
                            },
                            loop.eventLoop());
        }
        if (!isolated && membership.isIsolated() && !membership.isAwaitingFailover()) {
            isolated = true;
            LOG.warn(
                    "this router refuses reads that could be stale, because it can confirm topology version {} neither with"
                            + " a majority of the in-sync nodes nor with {} ({}): check its network, the nodes and the store",
                    membership.version(),
                    source.name(),
                    storeProblem);
        } else if (isolated && !membership.isIsolated()) {
            isolated = false;
            LOG.info("topology version {} is confirmed, so this router is no longer isolated", membership.version());
        }
    }
}
