package dev.clockwise.mover.probe;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Survey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Builds surveys without servers. */
final class Surveys {
    static final Node A = Node.of("a").withAddress("redis://127.0.0.1:1");
    static final Node B = Node.of("b").withAddress("redis://127.0.0.1:2");

    private Surveys() {}

    static MoveException noReply() {
        return new MoveException("no reply");
    }

    /** Returns the survey of one server, which is silent if the answer is null. */
    static <T> Survey<T> of(Node node, @Nullable T answer) {
        return Survey.collect(
                List.of(node),
                unused -> answer == null
                        ? CompletableFuture.failedFuture(noReply())
                        : CompletableFuture.completedFuture(answer));
    }
}
