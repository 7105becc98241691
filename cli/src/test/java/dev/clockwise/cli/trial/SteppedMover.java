package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.TopologySource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * A process with the real mover, which waits for leave before each step. So a mishap meets exactly that step.
 *
 * <p>It reads {@code NODES PATIENCE} and moves to so many nodes, by force: routers with a mishap are shut out. Before each step it prints {@code step STEP} and reads a
 * line. At last it prints {@code done} or {@code undone} with the outcome, and reads the next order.
 */
final class SteppedMover implements MoveListener {

    private final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));

    private SteppedMover() {}

    /** The arguments are its name, the source, and the address of the fifth node, or of a cluster that replaces all nodes. */
    public static void main(String[] arguments) {
        new SteppedMover()
                .serve(arguments[0], arguments[1], Node.of(Site.JOINER).withAddress(arguments[2]));
    }

    private void serve(String name, String sourceName, Node joiner) {
        TopologySource source = await().atMost(Program.PATIENCE)
                .ignoreExceptions()
                .until(() -> TopologySource.open(sourceName), opened -> true);
        Topology first = source.current().topology();
        Topology four = first.node(Site.JOINER).isEmpty() ? first : first.minus(Site.JOINER);
        Topology five = ClusterReference.isClusterUri(joiner.address())
                ? ClusterReference.topology(requireNonNull(joiner.address()))
                : four.plus(joiner);
        MoveOptions usual =
                MoveOptions.of(name).withForce(true).withListener(this).withNodeOptions(nodes -> named(nodes, name));
        while (true) {
            String[] order = nextLine().split(" ", -1);
            MoveOptions options = usual.withRouterTimeout(Duration.parse(order[1]));
            try (Mover mover = Mover.open(source, options)) {
                MoveOutcome outcome = order[0].equals("5") ? mover.move(four, five) : mover.move(five, four);
                boolean done = outcome.status() == MoveOutcome.Status.MOVED && outcome.problem() == null;
                System.out.println((done ? "done " : "undone ") + outcome.status() + ", " + outcome.keys()
                        + " keys, attempts: " + outcome.attempts() + (done ? "" : ", " + outcome.problem()));
            } catch (RuntimeException e) {
                System.out.println("undone " + e);
            }
        }
    }

    /** The {@link Network} finds its connections by this name. */
    private static NodeOptions named(NodeOptions nodes, String name) {
        return NodeOptions.of(nodes.name() + ":" + name)
                .withConnectTimeout(nodes.connectTimeout())
                .withReplyTimeout(nodes.replyTimeout());
    }

    @Override
    public void onStep(Step step) {
        System.out.println("step " + step);
        nextLine();
    }

    @Override
    public void onNotice(String note) {
        System.out.println("note " + note);
    }

    private String nextLine() {
        try {
            String line = input.readLine();
            if (line == null) {
                Runtime.getRuntime().halt(0);
            }
            return requireNonNull(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
