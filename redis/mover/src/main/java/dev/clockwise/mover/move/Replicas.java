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
import dev.clockwise.router.replication.RouterList;
import dev.clockwise.router.replication.StepException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** The steps of the replication protocol at the servers of a mover. They throw {@link MoveException}. */
final class Replicas {

    /** A current router reports itself at each server once a second. */
    private static final int ROUTER_POLLS = 30;

    private static final Duration ROUTER_POLL_INTERVAL = Duration.ofMillis(100);

    private final Job job;
    private final Servers servers;

    Replicas(Job job, Servers servers) {
        this.job = job;
        this.servers = servers;
    }

    /** The incarnation of each server, by its address. */
    Map<String, Incarnation> claim(Revision found) {
        Map<String, String> published = new HashMap<>();
        found.replication().stream()
                .flatMap(section -> section.members().stream())
                .forEach(member -> found.topology()
                        .node(member.id())
                        .ifPresent(node -> published.put(MovingKeys.server(node), member.incarnation())));
        List<AsyncNodeClient> lines = servers.all();
        List<Incarnation> claimed = job.waits()
                .each(
                        lines,
                        line -> inLoop(
                                AsyncNodeClient.name(line.node()) + " failed: ",
                                () -> Incarnation.claim(
                                        line.withRawErrors(),
                                        published.getOrDefault(MovingKeys.server(line.node()), ""),
                                        job.environment().random())));
        Map<String, Incarnation> byServer = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            byServer.put(MovingKeys.server(lines.get(i).node()), claimed.get(i));
        }
        return byServer;
    }

    /** Refuses to go on beside a router of release 1.0, which cannot copy between servers of different DUMP formats. */
    void requireCurrentRouters() {
        List<String> outdated = List.of();
        for (int tries = 0; tries < ROUTER_POLLS; tries++) {
            AsyncNodeClient line = servers.sources().get(0);
            outdated = job.waits()
                    .await(inLoop("", () -> RouterList.at(line.withRawErrors())))
                    .outdated();
            if (outdated.isEmpty()) {
                return;
            }
            job.waits().pause(ROUTER_POLL_INTERVAL);
        }
        throw new MoveException("the servers have different DUMP formats, and router " + Wording.list(outdated, 3)
                + " is of an older release, which cannot copy between them: upgrade it first");
    }

    /** K12. It ends early if somebody publishes. */
    void refill(Membership under, Refill.OnLoss onLoss) {
        Refill refill = new Refill(
                under,
                holder -> servers.to(holder.node()).withRawErrors(),
                new ThrottledPace(servers.nodes(), job.options().throttle()),
                onLoss);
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
                        holder -> inLoop(
                                "",
                                () -> Incarnation.verify(
                                        servers.to(holder.node()).withRawErrors(), under, holder)));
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
                            + "); only if clockwise topology history lacks that version, the server is from another fleet: then send it DEL "
                            + ReservedKeys.REPLICATION + " "
                            + ReservedKeys.REPLICATION + ":floors");
                case REFUSED -> new MoveException(subject + failed.text());
                default -> MoveException.retryable(subject + failed.text());
            };
        });
    }
}
