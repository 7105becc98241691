package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a node. It never connects again, so all its commands reach the same server, and none is sent twice. It
 * ends at the first command without an answer. Results fail with {@link MoveException}.
 *
 * <p>Thread-safe. In the event loop it sends at once, and all commands of one turn leave together.
 */
public final class AsyncNodeClient {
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

    /** Sends a command. An error reply fails the result. */
    public CompletableFuture<Value> ask(String... words) {
        return ask(List.of(words), List.of());
    }

    /** The same with keys behind the words. */
    public CompletableFuture<Value> ask(List<String> words, List<byte[]> keys) {
        return send(Stream.concat(words.stream().map(InternalCommand::bytes), keys.stream())
                        .toArray(byte[][]::new))
                .thenApply(reply -> {
                    if (reply instanceof Value.Error error) {
                        throw refusal(words.get(0), error.text());
                    }
                    return reply;
                });
    }

    /** Sends a command. An error reply is a {@link Value.Error}. The result fails only if the connection is lost. */
    public CompletableFuture<Value> send(byte[]... words) {
        byte[] command = words[0];
        return nodes.inLoop(() -> {
            NodeConnection open = connection();
            CompletableFuture<Value> reply = new CompletableFuture<>();
            open.send(new OwnCall(
                    RequestReader.request(ByteBufAllocator.DEFAULT, words).frame(),
                    bytes -> reply.complete(ValueParser.parse(bytes)),
                    failure -> {
                        if (!open.isClosed()) {
                            nodes.loop().execute(open::abort);
                        }
                        reply.completeExceptionally(MoveException.retryable(
                                failed(new String(command, StandardCharsets.UTF_8), failure.error())));
                    }));
            return reply;
        });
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

    private MoveException refusal(String command, String error) {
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
        return fields(section)
                .thenApply(fields -> Optional.ofNullable(fields.get(name)).orElseThrow(this::noRedis));
    }

    /** The fields of a section of {@code INFO}. */
    public CompletableFuture<Map<String, String>> fields(String section) {
        return ask("INFO", section)
                .thenApply(text -> text.toString()
                        .lines()
                        .map(line -> line.split(":", 2))
                        .filter(parts -> parts.length == 2)
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, second) -> first)));
    }

    /** The fence of the server; negative if it has no true one. */
    public CompletableFuture<Long> fence() {
        return send(Stream.of(Fence.reading()).map(InternalCommand::bytes).toArray(byte[][]::new))
                .thenApply(reply -> {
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
                InternalCommand.Failed failed = InternalCommand.Failed.of(problem);
                boolean refused = failed.wasAnswered() && problem.getCause() instanceof InternalCommand.Failed;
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
