package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.mover.copy.Sweep;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * One connection to each server of a move. They are opened at the beginning and stay open: the fence of the hold lets no new connection
 * of this version in.
 */
final class Servers implements AutoCloseable {
    private final Job job;
    private final Nodes nodes;
    private final Sides sides;
    private final Map<String, AsyncNodeClient> lines = new LinkedHashMap<>();

    Servers(Job job, Revision under, Sides sides) {
        this.job = job;
        this.nodes = job.nodesUnder(under);
        this.sides = sides;
        sides.all().forEach(node -> lines.put(MovingKeys.server(node), nodes.line(node)));
    }

    Sides sides() {
        return sides;
    }

    Nodes nodes() {
        return nodes;
    }

    List<AsyncNodeClient> all() {
        return List.copyOf(lines.values());
    }

    List<AsyncNodeClient> sources() {
        return to(sides.sources());
    }

    List<AsyncNodeClient> targets() {
        return to(sides.targets());
    }

    /** The connection to a node's server. */
    AsyncNodeClient to(Node node) {
        return Objects.requireNonNull(lines.get(MovingKeys.server(node)));
    }

    private List<AsyncNodeClient> to(List<Node> some) {
        return some.stream().map(this::to).toList();
    }

    /** The connections that get no answer, each with the reason. */
    Map<AsyncNodeClient, MoveException> silent() {
        Map<AsyncNodeClient, MoveException> silent = new ConcurrentHashMap<>();
        job.waits()
                .each(
                        all(),
                        line -> line.ask("PING").handle((pong, problem) -> {
                            if (problem != null && problem.getCause() instanceof MoveException stop) {
                                silent.put(line, stop);
                            }
                            return line;
                        }));
        return silent;
    }

    /** Call it before a deletion: that must not reach the owner of the key by another name, or by replication. */
    void requireApart(Set<AsyncNodeClient> except) {
        List<AsyncNodeClient> all =
                all().stream().filter(line -> !except.contains(line)).toList();
        List<String> runIds = job.waits().each(all, line -> line.field("server", "run_id"));
        List<String> roles = job.waits().each(all, line -> line.field("replication", "role"));
        for (int i = 0; i < all.size(); i++) {
            Removal.requirePrimary(all.get(i).node(), roles.get(i));
            int first = runIds.indexOf(runIds.get(i));
            if (first != i) {
                throw new MoveException(Nodes.place(all.get(first).node()) + " and "
                        + Nodes.place(all.get(i).node()) + " are one server: spell its address in one way");
            }
        }
    }

    /**
     * Deletes the keys that leave these servers by a movement. All other keys stay, stray or not.
     *
     * @param under nothing is deleted once the source has a newer document
     * @param deleted hears in the event loop of each further number of keys; see {@link Sweep#remove}
     */
    void sweep(List<AsyncNodeClient> some, MovingKeys leaving, KnownKeys known, Revision under, LongConsumer deleted) {
        job.waits().each(some, line -> {
            String server = MovingKeys.server(line.node());
            Predicate<byte[]> doomed =
                    key -> leaving.leaves(key, server) && job.document().isStill(under);
            Throttle throttle = job.options().throttle();
            return known.at(line.node())
                    .map(keys -> Sweep.remove(nodes, line, keys, doomed, throttle, deleted))
                    .orElseGet(() -> Sweep.remove(nodes, line, doomed, throttle, deleted));
        });
        job.document().requireStill(under);
    }

    /** Marks the end of the copy among each server's keyspace notifications. A refusal is ignored: the pre-flight names it. */
    void announceSwitch(long hold) {
        byte[][] words = Words.command("PUBLISH", Notifications.SWITCH_CHANNEL, hold);
        job.waits().each(all(), line -> line.send(words));
    }

    /** A server may close a connection that is idle. */
    void keepAlive() {
        for (AsyncNodeClient line : lines.values()) {
            CompletableFuture<?> unused = line.ask("PING"); // the next command finds out if it failed
        }
    }

    @Override
    public void close() {
        job.waits().meanwhile(() -> {});
        job.waits().toTheEnd(nodes.abort());
    }
}
