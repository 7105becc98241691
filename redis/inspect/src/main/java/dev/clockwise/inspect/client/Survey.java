package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The result of sending one query to several servers. Each queried node is in exactly one of the maps, in the order of
 * the query. A failure says nothing about a server's data, so each check must state how it treats one.
 *
 * @param answers the facts of each server that answered
 * @param failures the error of each server that did not answer, or refused a command
 */
public record Survey<T>(Map<Node, T> answers, Map<Node, MoveException> failures) {

    /** Starts an asynchronous query for every node, and waits for all of them. */
    public static <T> Survey<T> collect(Collection<Node> nodes, Function<Node, CompletableFuture<T>> query) {
        Map<Node, CompletableFuture<T>> pending = new LinkedHashMap<>();
        nodes.forEach(node -> pending.computeIfAbsent(node, query));
        Map<Node, T> answers = new LinkedHashMap<>();
        Map<Node, MoveException> failures = new LinkedHashMap<>();
        pending.forEach((node, reply) -> {
            try {
                answers.put(node, reply.join());
            } catch (CompletionException e) {
                failures.put(node, e.getCause() instanceof MoveException failure ? failure : MoveException.of(e));
            }
        });
        return new Survey<>(Collections.unmodifiableMap(answers), Collections.unmodifiableMap(failures));
    }

    /** Runs a blocking query for the nodes concurrently, each on its own connection, and waits for all of them. */
    public static <T> Survey<T> read(
            NodeClientFactory factory, Collection<Node> nodes, Function<BlockingNodeClient, T> query) {
        Map<Node, CompletableFuture<T>> replies = new ConcurrentHashMap<>();
        BlockingNodeClient.forEachConcurrently(nodes, node -> {
            try (BlockingNodeClient client = new BlockingNodeClient(factory, node, Long.MAX_VALUE)) {
                replies.put(node, CompletableFuture.completedFuture(query.apply(client)));
            } catch (MoveException e) {
                replies.put(node, CompletableFuture.failedFuture(e));
            }
        });
        return collect(nodes, node -> Objects.requireNonNull(replies.get(node)));
    }

    /** Returns the survey of no servers. */
    public static <T> Survey<T> empty() {
        return new Survey<>(Map.of(), Map.of());
    }
}
