package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeConnection;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The answer of a {@link KeyPolicy} for one key. */
public sealed interface Route {

    /**
     * A node serves it.
     *
     * @param node that node
     * @param followUp null for nothing
     */
    record To(Node node, @Nullable FollowUp followUp) implements Route {}

    /** Work that belongs to a command. The client's reply waits for it, and is its error if it fails. */
    interface FollowUp {
        /** Begins right after the command is sent on this connection. */
        CompletionStage<?> after(NodeConnection connection);
    }

    /**
     * Nobody serves it now.
     *
     * @param node the node at fault; {@link Node#NONE} if it is no single node
     * @param error what the client gets
     */
    record Refused(HealthCause cause, Node node, String error) implements Route {}

    /**
     * The command must wait for the next table.
     *
     * @param onTimeout the refusal that follows unless a fault ends soon; null if the wait is planned
     */
    record Held(@Nullable Refused onTimeout) implements Route {}
}
