package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.NodeHealth;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends periodic PINGs to each node over one event loop's shared connections. */
final class HealthChecks implements AutoCloseable {

    private final FleetLoop loop;
    private final FleetState state;
    private final ConnectionPolicies policies;
    private final long periodNanos;
    /** Nodes that have not answered the last check. */
    private final Set<String> awaitingReply = new HashSet<>();

    private @Nullable Future<?> timer;
    private volatile boolean closed;

    /** Starts the checks, unless they are disabled. */
    HealthChecks(FleetLoop loop, FleetState state, ConnectionPolicies policies, Checks checks) {
        this.policies = policies;
        this.loop = loop;
        this.state = state;
        Duration period = checks.period();
        this.periodNanos = period == null ? 0 : period.toNanos();
        if (period != null) {
            loop.eventLoop().execute(this::schedule);
        }
    }

    private void schedule() {
        if (!closed) {
            long jitterNanos = loop.random().nextLong(-periodNanos / 10, periodNanos / 10 + 1);
            timer = loop.eventLoop().schedule(this::check, periodNanos + jitterNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        BackgroundTasks.runGuarded(this::checkAll);
        schedule();
    }

    private void checkAll() {
        for (Node node : loop.table().active()) {
            NodeConnection connection = loop.connections().shared(node);
            if (!connection.isReady()) {
                connection.connect();
            } else if (awaitingReply.add(node.id())) {
                connection.send(ping(node));
                connection.maintain();
                policies.policyFor(node).onHealthCheck(loop, node);
            }
        }
        // Move targets receive no client commands, so only a check can detect that they have failed over.
        loop.table().joining().forEach(node -> policies.policyFor(node).onHealthCheck(loop, node));
    }

    private Call ping(Node node) {
        return new InternalCall(
                InternalCall.encode("PING"),
                reply -> {
                    String text = reply.toString(StandardCharsets.UTF_8);
                    boolean healthy = text.equals("+PONG\r\n") || text.startsWith("-BUSY ");
                    report(
                            node,
                            healthy
                                    ? NodeHealth::onCheckPassed
                                    : health ->
                                            health.onFailure("unexpected reply to PING: " + ServerText.sanitize(text)));
                },
                failure -> report(node, health -> health.onFailure("no reply to PING")));
    }

    @Override
    public void close() {
        closed = true;
        loop.eventLoop().execute(() -> {
            if (timer != null) {
                timer.cancel(false);
            }
        });
    }

    private void report(Node node, Consumer<NodeHealth> result) {
        awaitingReply.remove(node.id());
        state.updateHealth(node, result);
    }
}
