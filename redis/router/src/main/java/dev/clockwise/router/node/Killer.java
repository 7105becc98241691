package dev.clockwise.router.node;

import dev.clockwise.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Ends doubtful connections at their servers. It uses a fresh connection, because all old ones may hang. Used in one event loop. */
final class Killer {
    private final Dialer dialer;
    private final Map<DoubtfulConnections, CompletableFuture<@Nullable String>> running = new HashMap<>();

    Killer(Dialer dialer) {
        this.dialer = dialer;
    }

    /** Begins a round of kills, or joins the one that runs. The result is why it failed; null if it succeeded. */
    CompletableFuture<@Nullable String> round(Node node, NodeProtocol protocol, DoubtfulConnections doubtful) {
        CompletableFuture<@Nullable String> known = running.get(doubtful);
        if (known != null) {
            return known;
        }
        CompletableFuture<@Nullable String> result = new CompletableFuture<>();
        running.put(doubtful, result);
        NodeConnection fresh = NodeConnection.exclusive(node, protocol.control(), dialer, any -> 0, id -> {});
        List<String> problems = new ArrayList<>();
        CompletableFuture<?>[] answers = doubtful.first(dialer.options().waiting()).stream()
                .map(id -> protocol.ensureDead(fresh, id).thenAccept(problem -> {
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
                                problems.add(fresh.isClosed() ? fresh.status().cause() : NodeErrors.SILENT);
                            }
                            fresh.abort();
                            running.remove(doubtful);
                            result.complete(problems.isEmpty() ? null : problems.get(0));
                        },
                        dialer.loop());
        return result;
    }
}
