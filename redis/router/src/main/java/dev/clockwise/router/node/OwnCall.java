package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * A call that the router makes for itself. It is sent at most once. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class OwnCall extends Call {
    private final Consumer<ByteBuf> onReply;
    private final Consumer<Failure> onFailure;

    /** A call that owns its frame. The reply is valid only while {@code onReply} runs. */
    public OwnCall(ByteBuf frame, Consumer<ByteBuf> onReply, Consumer<Failure> onFailure) {
        super(frame, false);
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
