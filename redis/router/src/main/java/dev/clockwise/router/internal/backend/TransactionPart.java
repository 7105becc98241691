package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.Call;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a transaction that is sent to one node.
 *
 * @param connection the dedicated connection, or null to use the node's shared connection
 * @param callFactory creates the call that sends a frame of MULTI, the commands and EXEC, and receives the result
 */
public record TransactionPart(
        Node node,
        @Nullable DedicatedConnection connection,
        List<QueuedCommand> commands,
        Function<ByteBuf, Call> callFactory) {}
