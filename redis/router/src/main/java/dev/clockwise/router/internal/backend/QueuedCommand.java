package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.script.Script;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command between MULTI and EXEC, with its keys or channels.
 *
 * @param script see {@link Command#script()}
 */
public record QueuedCommand(
        @SuppressWarnings("ArrayRecordComponent") byte[] frame,
        CommandSpec spec,
        List<byte[]> keys,
        @Nullable Script script) {

    /** Creates a command from a copy of a frame, and releases the frame. */
    public static QueuedCommand of(ByteBuf frame, CommandSpec spec, List<byte[]> keys, @Nullable Script script) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return new QueuedCommand(bytes, spec, List.copyOf(keys), script);
    }

    /** Returns this command with a copy of another frame, and releases that frame. */
    public QueuedCommand withFrame(ByteBuf rewritten) {
        return of(rewritten, spec, keys, script);
    }

    /** Parses the command again. The caller owns the result. */
    public Request parseRequest() {
        List<Value> arguments = ((Value.Values) ValueParser.parse(Unpooled.wrappedBuffer(frame))).values();
        return RequestReader.encodeRequest(
                ByteBufAllocator.DEFAULT,
                arguments.stream()
                        .map(argument -> ((Value.Text) argument).bytes())
                        .toArray(byte[][]::new));
    }
}
