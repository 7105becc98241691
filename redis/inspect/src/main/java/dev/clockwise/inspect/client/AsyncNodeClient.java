package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.wire.resp.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a node. It never connects again, so all its commands reach the same server, and none is sent twice. It
 * ends at the first command without an answer. Results fail with {@link MoveException}.
 *
 * <p>Thread-safe. In the event loop it sends at once, and all commands of one turn leave together.
 */
public final class AsyncNodeClient implements NodeClient {
    private final Nodes nodes;
    private final Node node;
    private final Supplier<NodeConnection> connector;
    private @Nullable NodeConnection connection;

    AsyncNodeClient(Nodes nodes, Node node, Supplier<NodeConnection> connector) {
        this.nodes = nodes;
        this.node = node;
        this.connector = connector;
    }

    /** The node at the other end. */
    public Node node() {
        return node;
    }

    /** A node and its server, for people. In a move, one node can have two servers. */
    public static String name(Node node) {
        return "node " + node.quotedId() + " (" + Nodes.place(node) + ")";
    }

    @Override
    public CompletableFuture<Value> send(byte[]... words) {
        byte[] command = words[0];
        return nodes.inLoop(() -> NodeClient.over(connection()::send, failure -> abort(command, failure))
                .send(words));
    }

    private MoveException abort(byte[] command, Failure failure) {
        if (!isBroken()) {
            nodes.loop().execute(connection()::abort);
        }
        return MoveException.retryable(failed(new String(command, StandardCharsets.UTF_8), failure.error()));
    }

    /** Returns a view that reports error replies as {@link Failed}, so that the steps of replication can classify them. */
    @SuppressWarnings("UnnecessaryMethodReference") // the view must not inherit refusal()
    public NodeClient withRawErrors() {
        return this::send;
    }

    /** Sends commands as one pipeline, and returns the result of each as {@link #send} does. */
    public List<CompletableFuture<Value>> sendAll(List<byte[][]> commands) {
        CompletableFuture<List<CompletableFuture<Value>>> sent = nodes.inLoop(() -> CompletableFuture.completedFuture(
                commands.stream().map(this::send).toList()));
        return IntStream.range(0, commands.size())
                .mapToObj(i -> sent.thenCompose(replies -> replies.get(i)))
                .toList();
    }

    private NodeConnection connection() {
        if (connection == null) {
            connection = connector.get();
        }
        return connection;
    }

    @Override
    public MoveException refusal(String command, String error) {
        String why = failed(command, error);
        return error.matches("(BUSY|LOADING) .*") || error.contains("READONLY ")
                ? MoveException.retryable(why)
                : new MoveException(why);
    }

    private String failed(String command, String error) {
        return command + " failed at " + name(node) + ": " + error;
    }

    /** A field of {@code INFO}. */
    public CompletableFuture<String> field(String section, String name) {
        return info(section)
                .thenApply(info -> Optional.ofNullable(info.fields().get(name)).orElseThrow(this::noRedis));
    }

    /** The fence of the server; negative if it has no true one. */
    public CompletableFuture<Long> fence() {
        return send(Fence.reading()).thenApply(reply -> {
            if (reply instanceof Value.Error error && !error.text().startsWith("WRONGTYPE ")) {
                throw refusal("GETRANGE", error.text());
            }
            return Fence.versionOf(reply.toString());
        });
    }

    /** Whether the fence has exactly this version, and was written since the server started. */
    public CompletableFuture<Boolean> hasFenceOfThisRun(long version) {
        return field("server", "run_id")
                .thenCombine(
                        ask(Fence.reading()), (run, found) -> found.toString().equals(Fence.text(version, run)));
    }

    /** Raises the fence to a version that was published. It fails if the fence is higher: then this mover was overtaken. */
    public CompletableFuture<Long> raiseFence(long version) {
        String what = "raising the fence";
        return nodes.inLoop(() -> Fence.raise(connection(), version)).handle((fence, problem) -> {
            if (problem != null) {
                NodeClient.Failed failed = NodeClient.Failed.of(problem);
                boolean refused = failed.wasAnswered() && problem.getCause() instanceof NodeClient.Failed;
                throw refused ? refusal(what, failed.error()) : MoveException.retryable(failed(what, failed.error()));
            }
            if (fence > version) {
                throw MoveException.retryable(failed(what, "it is at version " + fence + " already"));
            }
            return fence;
        });
    }

    MoveException noRedis() {
        return new MoveException("node " + node.quotedId() + " does not answer like a Redis server: check its address");
    }

    /** Ask this in the event loop. */
    public boolean isBroken() {
        return connection != null && connection.isClosed();
    }

    /** Closes it when all its commands have their replies. */
    public void close() {
        nodes.loop().execute(() -> {
            if (connection != null) {
                connection.close();
            }
        });
    }
}
