package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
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

    /** A call whose reply is wanted as text. A failure is ignored: the connection reports why it was lost. */
    static OwnCall text(Consumer<String> then, String... words) {
        return new OwnCall(
                InternalCommand.frame(words),
                reply -> then.accept(reply.toString(StandardCharsets.UTF_8)),
                failure -> {});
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
