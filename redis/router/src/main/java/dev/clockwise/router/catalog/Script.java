package dev.clockwise.router.catalog;

import dev.clockwise.wire.resp.ReadBuffers;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * A Lua script that a client has sent.
 *
 * @param sha the SHA-1 of the body, in lowercase hexadecimal
 * @param body the source text, which must not be modified
 * @param version rises whenever a client loads the script, as it does after the servers have lost it
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared, so the array component is safe
public record Script(String sha, byte[] body, long version) {
    static final int SHA_LENGTH = 40;

    private static final int EVALSHA_LENGTH = "EVALSHA".length();

    /**
     * Returns whether the script may have called PUBLISH before its first write was rejected. Redis rejects a script with
     * a shebang line before it starts, so such a script has published nothing.
     */
    public boolean mayPublishBeforeWriting() {
        return new String(body, StandardCharsets.ISO_8859_1).matches("(?is)(?!#!).*publish.*");
    }

    /** Returns a copy of an EVALSHA or EVALSHA_RO request that sends this script with EVAL or EVAL_RO instead. */
    public ByteBuf toEval(ByteBuf evalSha) {
        int name = nextLine(evalSha, nextLine(evalSha, evalSha.readerIndex()));
        int afterName = nextLine(evalSha, name);
        int afterSha = nextLine(evalSha, afterName) + SHA_LENGTH + 2;
        ByteBuf eval = ReadBuffers.allocate(evalSha.readableBytes() + body.length);
        eval.writeBytes(
                evalSha, evalSha.readerIndex(), nextLine(evalSha, evalSha.readerIndex()) - evalSha.readerIndex());
        new RespWriter(eval, RespWriter.RESP2)
                .bulkString(afterName - name - 2 == EVALSHA_LENGTH ? "EVAL" : "EVAL_RO")
                .bulkString(body);
        return eval.writeBytes(evalSha, afterSha, evalSha.writerIndex() - afterSha);
    }

    /** Returns a copy of an EVALSHA or EVALSHA_RO request with another SHA. */
    public static ByteBuf withSha(ByteBuf evalSha, byte[] sha) {
        ByteBuf copy = ReadBuffers.allocate(evalSha.readableBytes())
                .writeBytes(evalSha, evalSha.readerIndex(), evalSha.readableBytes());
        int index = 0;
        for (int line = 0; line < 4; line++) { // the argument count, the name with its length, and the SHA's length
            index = nextLine(copy, index);
        }
        return copy.setBytes(index, sha);
    }

    private static int nextLine(ByteBuf frame, int from) {
        return frame.indexOf(from, frame.writerIndex(), (byte) '\n') + 1;
    }
}
