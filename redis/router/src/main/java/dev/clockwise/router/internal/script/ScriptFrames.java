package dev.clockwise.router.internal.script;

import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Rewrites EVAL and EVALSHA requests. The caller keeps the request, and owns the result. */
public final class ScriptFrames {
    /** Larger arguments are shared with the original request instead of copied. */
    private static final int MAX_COPIED_BYTES = 16 << 10;

    private static final int MAX_HEADER_BYTES = 16;
    private static final int MAX_TARGET_BYTES = 80;

    private static final byte[] EVAL = RespConversions.toArgument("EVAL");
    private static final byte[] EVAL_RO = RespConversions.toArgument("EVAL_RO");
    private static final byte[] EVALSHA = RespConversions.toArgument("EVALSHA");
    private static final byte[] EVALSHA_RO = RespConversions.toArgument("EVALSHA_RO");

    private ScriptFrames() {}

    /** Returns an EVAL or EVAL_RO of this text, with the request's keys and arguments, followed by the extra ones. */
    public static ByteBuf toEval(CommandSpec spec, ByteBuf request, byte[] text, byte[]... extraArguments) {
        return rewrite(request, spec.kind() == CommandKind.READ ? EVAL_RO : EVAL, text, extraArguments);
    }

    /** Like {@link #toEval}, for EVALSHA or EVALSHA_RO. */
    public static ByteBuf toEvalSha(CommandSpec spec, ByteBuf request, byte[] sha, byte[]... extraArguments) {
        return rewrite(request, spec.kind() == CommandKind.READ ? EVALSHA_RO : EVALSHA, sha, extraArguments);
    }

    /** Returns the start of the first argument of EVALSHA or FCALL: enough for any SHA or valid function name. */
    public static String target(ByteBuf request) {
        int header = skipString(request, nextLine(request, request.readerIndex()));
        int length = Math.min(readLength(request, header), MAX_TARGET_BYTES);
        return request.toString(nextLine(request, header), length, StandardCharsets.ISO_8859_1);
    }

    /** Returns a copy of a valid request's first key, or null if it has none. */
    public static byte @Nullable [] firstKey(ByteBuf request) {
        int count = skipString(request, skipString(request, nextLine(request, request.readerIndex())));
        int key = skipString(request, count);
        return request.getByte(nextLine(request, count)) == '0'
                ? null
                : ByteBufUtil.getBytes(request, nextLine(request, key), readLength(request, key));
    }

    private static ByteBuf rewrite(ByteBuf request, byte[] command, byte[] script, byte[][] extraArguments) {
        int start = request.readerIndex();
        int arguments = skipString(request, skipString(request, nextLine(request, start)));
        int length = request.writerIndex() - arguments;
        int extraBytes = 0;
        for (byte[] extra : extraArguments) {
            extraBytes += MAX_HEADER_BYTES + extra.length;
        }
        boolean copies = length <= MAX_COPIED_BYTES;
        ByteBuf head = ReadBuffers.allocate(4 * MAX_HEADER_BYTES + script.length + (copies ? length + extraBytes : 0));
        new RespWriter(head, RespWriter.RESP2)
                .array(readLength(request, start) + extraArguments.length)
                .bulkString(command)
                .bulkString(script);
        ByteBuf tail = copies ? head.writeBytes(request, arguments, length) : ReadBuffers.allocate(extraBytes);
        for (byte[] extra : extraArguments) {
            new RespWriter(tail, RespWriter.RESP2).bulkString(extra);
        }
        return copies ? head : Unpooled.wrappedBuffer(head, request.retainedSlice(arguments, length), tail);
    }

    private static int skipString(ByteBuf frame, int header) {
        return nextLine(frame, header) + readLength(frame, header) + 2;
    }

    private static int readLength(ByteBuf frame, int header) {
        int length = 0;
        for (int i = header + 1; frame.getByte(i) != '\r'; i++) {
            length = length * 10 + frame.getByte(i) - '0';
        }
        return length;
    }

    private static int nextLine(ByteBuf frame, int from) {
        return frame.indexOf(from, frame.writerIndex(), (byte) '\n') + 1;
    }
}
