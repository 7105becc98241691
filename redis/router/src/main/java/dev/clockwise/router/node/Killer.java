package dev.clockwise.router.node;

import dev.clockwise.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ends doubtful connections at their servers. It uses a fresh connection, because all old ones may hang. Used in one event loop. */
final class Killer {
    private final Dialer dialer;
    private final Map<DoubtfulConnections, CompletableFuture<@Nullable Cause>> running = new HashMap<>();

    Killer(Dialer dialer) {
        this.dialer = dialer;
    }

    /** Begins a round of kills, or joins the one that runs. The result is why it failed; null if it succeeded. */
    CompletableFuture<@Nullable Cause> round(Node node, DoubtfulConnections doubtful) {
        CompletableFuture<@Nullable Cause> known = running.get(doubtful);
        if (known != null) {
            return known;
        }
        CompletableFuture<@Nullable Cause> result = new CompletableFuture<>();
        running.put(doubtful, result);
        NodeConnection fresh = NodeConnection.exclusive(node, RedisProtocol.CONTROL, dialer, any -> 0, id -> {});
        List<Cause> problems = new ArrayList<>();
        CompletableFuture<?>[] answers = doubtful.first(dialer.options().waiting()).stream()
                .map(id -> ensureDead(fresh, id).thenAccept(problem -> {
                    if (problem == null) {
                        doubtful.remove(id);
                    } else {
                        problems.add(problem);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<?> unused = CompletableFuture.allOf(answers)
                .whenCompleteAsync(
                        (done, unanswered) -> {
                            if (unanswered != null) {
                                problems.add(fresh.isClosed() ? fresh.cause() : Cause.SILENT);
                            }
                            fresh.abort();
                            running.remove(doubtful);
                            result.complete(problems.isEmpty() ? null : problems.get(0));
                        },
                        dialer.loop());
        return result;
    }

    /** The result is null if that connection is dead, else why it may live. It fails if the node does not answer. */
    private static CompletableFuture<@Nullable Cause> ensureDead(NodeConnection control, ConnectionId id) {
        return errorOf(control, killing(id)).<@Nullable Cause>thenCompose(refusal -> {
            if (refusal.isEmpty() || refusal.startsWith("BUSY ")) {
                return CompletableFuture.<@Nullable Cause>completedFuture(refusal.isEmpty() ? null : Cause.BUSY);
            }
            // This reports whether a connection exists, and needs no rights of an admin.
            return errorOf(control, "CLIENT", "TRACKING", "ON", "REDIRECT", Long.toString(id.id()))
                    .<@Nullable Cause>thenApply(error -> error.contains("does not exist")
                            ? null
                            : Cause.of("its connection " + id.id()
                                    + " may still deliver an old write, and CLIENT KILL answered "
                                    + Failure.shown(refusal) + "; allow +client|kill"));
        });
    }

    /** The error with which a node answers; empty if its answer is no error. */
    private static CompletableFuture<String> errorOf(NodeConnection connection, String... words) {
        return NodeClient.over(connection)
                .ask(List.of(words))
                .thenApply(reply -> "")
                .exceptionally(problem -> {
                    NodeClient.Failed failed = NodeClient.Failed.of(problem);
                    if (!failed.wasAnswered()) {
                        throw failed;
                    }
                    return failed.error();
                });
    }

    /** A call that ends another connection. It reports whether that one is surely dead. */
    static Call call(ConnectionId id, Consumer<Boolean> dead) {
        return new OwnCall(
                OwnCall.encode(killing(id)),
                reply -> dead.accept(!RedisProtocol.isError(reply)),
                failure -> dead.accept(false));
    }

    private static String[] killing(ConnectionId id) {
        return new String[] {"CLIENT", "KILL", "ID", Long.toString(id.id()), "ADDR", id.address()};
    }
}
