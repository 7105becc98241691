package dev.clockwise.router.backend;

import dev.clockwise.router.node.Call;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;

/**
 * What a transaction sends to one node.
 *
 * @param queueCall creates the call for the frame of MULTI or of a queued command
 * @param execCall has the frame of EXEC, and receives the result
 */
public record TransactionPart(
        DedicatedConnection connection,
        List<QueuedCommand> commands,
        Function<ByteBuf, Call> queueCall,
        Call execCall) {}
