package dev.clockwise.router.internal.reads;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.ValueParser;
import io.netty.buffer.ByteBuf;

/** Recognizes the replies that a read can return for a missing key. False positives are allowed. Stateless. */
public final class MissDetector {
    private MissDetector() {}

    /** Returns whether a missing key always shows in the reply. It does not in that of a script or of SUNION. */
    public static boolean supports(CommandSpec spec, Request request) {
        // A multi-key command with a single argument, such as EXISTS, has only one key.
        return spec.singleKeyIndex() > 0 || spec.id() == CommandId.MGET || request.argumentCount() == 2;
    }

    /** Returns whether the reply to a {@linkplain #supports supported} command may stand for a missing key. */
    public static boolean mayBeMiss(CommandSpec spec, ByteBuf reply) {
        return spec.id() == CommandId.MGET
                ? ValueParser.elements(reply).stream().anyMatch(RedisProtocol::isNil)
                : startsWithEmptyValue(reply, reply.readerIndex());
    }

    /** Returns whether a value, or an aggregate's first element, is null, empty, false, "none" or not positive. */
    private static boolean startsWithEmptyValue(ByteBuf reply, int start) {
        byte first = reply.getByte(start + 1);
        boolean notPositive = first == '0' || first == '-';
        return switch (reply.getByte(start)) {
            case '$', ':', ',' -> notPositive;
            case '*', '~', '%' ->
                notPositive || startsWithEmptyValue(reply, reply.indexOf(start, reply.writerIndex(), (byte) '\n') + 1);
            case '+' -> first == 'n';
            case '#' -> first == 'f';
            default -> true;
        };
    }
}
