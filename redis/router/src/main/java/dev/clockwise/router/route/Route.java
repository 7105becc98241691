package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeConnection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The answer of a {@link KeyPolicy} for one key. */
public sealed interface Route {

    /**
     * A node serves it.
     *
     * @param node that node
     * @param followUp runs right after the command is sent, with the same connection; null for nothing
     */
    record To(Node node, @Nullable Consumer<NodeConnection> followUp) implements Route {}

    /**
     * Nobody serves it now.
     *
     * @param error what the client gets
     */
    record Refused(String error) implements Route {}

    /** It moves, and the command must wait for the next table. */
    record Held() implements Route {}
}
