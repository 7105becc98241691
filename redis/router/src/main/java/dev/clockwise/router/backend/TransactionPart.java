package dev.clockwise.router.backend;

import dev.clockwise.router.node.Call;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;

/**
 * The part of a transaction that is sent to one node.
 *
 * @param queueCall creates the call for MULTI or for a queued command
 * @param execCall sends EXEC and receives the result
 */
public record TransactionPart(
        DedicatedConnection connection,
        List<QueuedCommand> commands,
        Function<ByteBuf, Call> queueCall,
        Call execCall) {}
