package dev.clockwise.router.hot;

import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * One cacheable read of a key.
 *
 * @param command its name
 * @param field the field of HGET; else null
 */
public record Query(String command, Value.@Nullable Text field) {

    private static final Query GET = new Query("get", null);
    private static final Query HGETALL = new Query("hgetall", null);

    /** Whether the near cache can answer such a command. */
    public static boolean isCacheable(CommandSpec spec) {
        return spec.name().equals("get")
                || spec.name().equals("hget")
                || spec.name().equals("hgetall");
    }

    /** The query of a cacheable command. */
    public static Query of(CommandSpec spec, Request request) {
        return switch (spec.name()) {
            case "get" -> GET;
            case "hgetall" -> HGETALL;
            default -> new Query("hget", new Value.Text(ByteBufUtil.getBytes(request.argument(2))));
        };
    }

    int bytes() {
        return field == null ? 0 : field.bytes().length;
    }

    ByteBuf frame(byte[] key) {
        byte[] name = Words.word(command);
        byte[][] words = field == null ? new byte[][] {name, key} : new byte[][] {name, key, field.bytes()};
        return RequestReader.request(ByteBufAllocator.DEFAULT, words).frame();
    }
}
