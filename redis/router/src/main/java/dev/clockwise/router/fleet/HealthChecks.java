package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks each node again and again, over the connection that commands of one event loop take. */
final class HealthChecks implements AutoCloseable {

    private final FleetLoop loop;
    private final FleetState state;
    private final ConnectionPolicy policy;
    private final long periodNanos;
    /** Nodes that have not answered the last check. */
    private final Set<String> asked = new HashSet<>();

    private @Nullable Future<?> timer;
    private volatile boolean closed;

    /** Checks from an event loop on, unless they are off. */
    HealthChecks(FleetLoop loop, FleetState state, ConnectionPolicy policy, Checks checks) {
        this.policy = policy;
        this.loop = loop;
        this.state = state;
        Duration period = checks.period();
        this.periodNanos = period == null ? 0 : period.toNanos();
        if (period != null) {
            loop.loop().execute(this::schedule);
        }
    }

    private void schedule() {
        if (!closed) {
            long part = loop.random().nextLong(-periodNanos / 10, periodNanos / 10 + 1);
            timer = loop.loop().schedule(this::check, periodNanos + part, TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        BackgroundTasks.runGuarded(this::checkAll);
        schedule();
    }

    private void checkAll() {
        for (Node node : loop.table().active()) {
            NodeConnection connection = loop.to(node);
            if (!connection.isReady()) {
                connection.connect();
            } else if (asked.add(node.id())) {
                connection.send(ping(node));
                connection.maintain();
                policy.onHealthCheck(loop, node);
            }
        }
        // The target of a move gets no command whose refusal would show a failover.
        loop.table().joining().forEach(node -> policy.onHealthCheck(loop, node));
    }

    private Call ping(Node node) {
        return new OwnCall(
                OwnCall.encode("PING"),
                reply -> {
                    String text = reply.toString(StandardCharsets.UTF_8);
                    boolean good = text.equals("+PONG\r\n") || text.startsWith("-BUSY ");
                    report(
                            node,
                            good
                                    ? NodeHealth::checked
                                    : health -> health.failed("it answers PING with " + Failure.shown(text)));
                },
                failure -> report(node, health -> health.failed("PING had no answer")));
    }

    @Override
    public void close() {
        closed = true;
        loop.loop().execute(() -> {
            if (timer != null) {
                timer.cancel(false);
            }
        });
    }

    private void report(Node node, Consumer<NodeHealth> result) {
        asked.remove(node.id());
        state.report(node, result);
    }
}
