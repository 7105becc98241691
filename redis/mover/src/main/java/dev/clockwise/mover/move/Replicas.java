package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.mover.copy.ThrottledPace;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.router.replication.Refill;
import dev.clockwise.router.replication.StepException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** The steps of the replication protocol at the servers of a mover. They throw {@link MoveException}. */
final class Replicas {

    private final Job job;
    private final Servers servers;

    Replicas(Job job, Servers servers) {
        this.job = job;
        this.servers = servers;
    }

    /** The incarnation of each server, by its address. All must have one {@code DUMP} format. */
    Map<String, Incarnation> claim() {
        List<AsyncNodeClient> lines = servers.all();
        List<Incarnation> found = job.waits()
                .each(
                        lines,
                        line -> inLoop(
                                AsyncNodeClient.name(line.node()) + " failed: ",
                                () -> Incarnation.claim(
                                        line::send, job.environment().random())));
        Map<String, Incarnation> byServer = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            if (found.get(i).dumpFormat() != found.get(0).dumpFormat()) {
                throw new MoveException(AsyncNodeClient.name(lines.get(i).node()) + " has DUMP format "
                        + found.get(i).dumpFormat() + ", and "
                        + AsyncNodeClient.name(lines.get(0).node()) + " has "
                        + found.get(0).dumpFormat()
                        + ": replicas need one format, so run the same version of Redis on all nodes");
            }
            byServer.put(MovingKeys.server(lines.get(i).node()), found.get(i));
        }
        return byServer;
    }

    /** K12. It ends early if somebody publishes. */
    void refill(Membership under) {
        Refill refill = new Refill(
                under,
                holder -> servers.to(holder.node())::send,
                new ThrottledPace(servers.nodes(), job.options().throttle()));
        // The refill scans each server as a target, and then as a source.
        long toScan = 2
                * job.waits().each(servers.all(), line -> line.ask("DBSIZE")).stream()
                        .mapToLong(keys -> Long.parseLong(keys.toString()))
                        .sum();
        long start = job.waits().nanoTime();
        Runnable report =
                () -> job.tally().copied(progress(refill, toScan, job.waits().since(start)));
        job.waits().meanwhile(() -> {
            report.run();
            job.document().requireStill(under.revision());
            servers.keepAlive();
        });
        job.waits().await(inLoop("", refill::run));
        report.run();
        job.waits().meanwhile(servers::keepAlive);
    }

    private static Copied progress(Refill refill, long toScan, Duration spent) {
        double done = Math.min(1, (1.0 + refill.scanned()) / (1.0 + toScan));
        Duration left = Duration.ofMillis((long) (spent.toMillis() * (1 - done) / done));
        long expected = done > 0.5 ? (long) (refill.keys() / (2 * done - 1)) : refill.keys();
        return new Copied(refill.keys(), refill.bytes(), expected, 0, left, left.multipliedBy(2), 0);
    }

    /** Raises the version at all servers, so that they refuse older copies. */
    void enter(Membership under) {
        job.waits()
                .each(
                        under.holders().stream().filter(Holder::takesWrites).toList(),
                        holder -> inLoop("", () -> Incarnation.verify(servers.to(holder.node())::send, under, holder)));
    }

    private <T> CompletableFuture<T> inLoop(String subject, Supplier<CompletableFuture<T>> step) {
        return servers.nodes().inLoop(step).exceptionally(problem -> {
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            if (cause instanceof MoveException lost) {
                throw lost;
            }
            StepException failed = StepException.of(problem);
            throw switch (failed.kind()) {
                case NEWER ->
                    MoveException.retryable("a server has seen a newer topology (" + failed.text()
                            + "); if it comes from another fleet, send it DEL " + ReservedKeys.REPLICATION);
                case REFUSED -> new MoveException(subject + failed.text());
                default -> MoveException.retryable(subject + failed.text());
            };
        });
    }
}
