package dev.clockwise.router.node;

import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.Consumer;

/**
 * A call that the router makes for itself. Only a read may be sent twice. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class OwnCall extends Call {
    private final Consumer<ByteBuf> onReply;
    private final Consumer<Failure> onFailure;

    /** A call that owns its frame. The reply is valid only while {@code onReply} runs. */
    public OwnCall(ByteBuf frame, Consumer<ByteBuf> onReply, Consumer<Failure> onFailure) {
        this(frame, false, onReply, onFailure);
    }

    /** A call that changes nothing. If it stays unanswered, nobody needs to fear its late arrival. */
    public static OwnCall read(ByteBuf frame, Consumer<ByteBuf> onReply, Consumer<Failure> onFailure) {
        return new OwnCall(frame, true, onReply, onFailure);
    }

    private OwnCall(ByteBuf frame, boolean read, Consumer<ByteBuf> onReply, Consumer<Failure> onFailure) {
        super(frame, read);
        this.onReply = onReply;
        this.onFailure = onFailure;
    }

    /** Encodes a command as a frame, which the caller owns. */
    public static ByteBuf encode(String... words) {
        return RequestReader.request(ByteBufAllocator.DEFAULT, Words.command((Object[]) words))
                .frame();
    }

    @Override
    protected void answered(ByteBuf reply) {
        try {
            onReply.accept(reply);
        } finally {
            reply.release();
        }
    }

    @Override
    protected void failed(Failure failure) {
        onFailure.accept(failure);
    }
}
