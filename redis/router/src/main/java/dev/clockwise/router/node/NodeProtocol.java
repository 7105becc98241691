package dev.clockwise.router.node;

import dev.clockwise.wire.Limits;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a connection must know of the protocol that its node speaks. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface NodeProtocol {

    /** Why a node that runs a script does not serve. */
    String RUNS_SCRIPT = "it is busy running a script";

    /** Cuts the bytes of one channel into replies. */
    interface Replies {
        /** Bytes to send behind the call of this number, counted from 1. Their reply shows where its reply ends, and is dropped. */
        ByteBuf mark(long call);

        /** The next whole reply, which the caller owns; null if it has not arrived yet. */
        @Nullable
        ByteBuf next(ByteBuf bytes);

        /** Whether the last one was a message that the node sent by itself. */
        boolean isPush();

        /** The reply that has begun has at least so many bytes. */
        long expected();

        /** Drops what has arrived of the reply that has begun. {@link #next} will return only its tail. */
        void skip(ByteBuf bytes);

        /** An error that stands for a skipped reply. The caller owns it. */
        ByteBuf error(String text);

        /** A message that stands for a skipped message, which began with these bytes. The caller owns it. */
        ByteBuf dropped(byte[] head);
    }

    /** The version of the protocol, for people and metrics. */
    int version();

    /** A reader for a new channel. */
    Replies replies(Limits limits);

    /** Whether a reply is an error. */
    boolean isError(ByteBuf reply);

    /** Sends the first calls of a channel. They report their results to the handshake. */
    void startHandshake(HandshakeContext handshake);

    /** Writes the fence again if it is lost, over a channel that was accepted. */
    CompletableFuture<?> keepFence(HandshakeContext handshake);

    /** A call that gives the connection another name. {@code busy} hears if the node cannot do that now. */
    Call rename(String name, Runnable busy);

    /** A call that ends another connection at the node. It reports whether that one is surely dead. */
    Call kill(ConnectionId id, Consumer<Boolean> dead);

    /** The variant for connections that carry no command on keys. Neither a fence nor a doubtful connection holds them up. */
    NodeProtocol control();

    /** Ends another connection. The result is null if that is dead, else why it may live. It fails if the node does not answer. */
    CompletableFuture<@Nullable String> ensureDead(NodeConnection control, ConnectionId id);

    /** A call that asks whether the node is alive. One of the two hears the result. */
    Call check(Runnable good, Consumer<String> bad);
}
