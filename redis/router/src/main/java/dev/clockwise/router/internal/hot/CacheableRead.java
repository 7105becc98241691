package dev.clockwise.router.internal.hot;

import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * A read command whose reply the near cache can store.
 *
 * @param command the command name
 * @param field the hash field for HGET; otherwise null
 */
public record CacheableRead(String command, Value.@Nullable Text field) {

    private static final CacheableRead GET = new CacheableRead("get", null);
    private static final CacheableRead HGETALL = new CacheableRead("hgetall", null);

    /** Returns the read for a request, which must be {@code CACHEABLE}. */
    public static CacheableRead of(CommandSpec spec, Request request) {
        return switch (spec.id()) {
            case GET -> GET;
            case HGETALL -> HGETALL;
            default -> new CacheableRead("hget", new Value.Text(ByteBufUtil.getBytes(request.argument(2))));
        };
    }

    int bytes() {
        return field == null ? 0 : field.bytes().length;
    }

    ByteBuf frame(byte[] key) {
        byte[] name = RespConversions.toArgument(command);
        byte[][] arguments = field == null ? new byte[][] {name, key} : new byte[][] {name, key, field.bytes()};
        return RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, arguments).frame();
    }
}
