package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.Probes;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.node.NodeOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Shows a mover's {@link MoveReport} at a few nodes, for the page of the routers. A failure is ignored. Thread-safe. */
public final class MoveReporter implements AutoCloseable {

    /** A router looks at one of so many nodes. */
    private static final int NODES = 3;

    private static final int EVERY_MILLIS = 250;

    private final Probes probes;
    private final List<Node> nodes;
    private final Map<Node, CompletableFuture<?>> sent = new HashMap<>();
    private volatile @Nullable MoveReport report;

    /** Shows reports at these nodes. They should include the {@link #nodesOf nodes of} each topology of the move. */
    public MoveReporter(List<Node> nodes, NodeOptions options) {
        probes = new Probes(options);
        this.nodes = nodes.stream().distinct().toList();
        Future<?> unused = BackgroundTasks.repeat(probes.loop(), Duration.ofMillis(EVERY_MILLIS), this::send);
    }

    /** The nodes of a topology at which reports are shown. */
    public static List<Node> nodesOf(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).limit(NODES).toList();
    }

    /** Shows this from now on. It does not wait. */
    public void show(MoveReport latest) {
        report = latest;
    }

    private void send() {
        MoveReport latest = report;
        for (Node node : nodes) {
            CompletableFuture<?> last = sent.get(node);
            if (latest != null && (last == null || last.isDone())) {
                sent.put(node, probes.to(node).ask("CLIENT", "SETNAME", latest.name()));
            }
        }
    }

    @Override
    public void close() {
        probes.close();
    }
}
