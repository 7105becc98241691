package dev.clockwise.router.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.io.MemoryBudget;
import dev.clockwise.router.io.WriteBatcher;
import dev.clockwise.wire.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** How a channel to a node ends, and what is said of it. */
class NodeLinkTest {

    private static final class Losses implements NodeLink.Listener {
        private final List<String> why = new ArrayList<>();

        @Override
        public void onConnected(NodeLink link) {}

        @Override
        public void onReply(NodeLink link, ByteBuf reply) {
            reply.release();
        }

        @Override
        public void onPush(NodeLink link, ByteBuf push) {
            push.release();
        }

        @Override
        public void onWritable() {}

        @Override
        public void onLost(NodeLink link, DisconnectReason reason) {
            why.add(reason.text());
        }
    }

    /** A node that requires a certificate says so after the handshake, in TLS 1.3: that is no fault of the router. */
    @Test
    void tlsFailureAfterTheHandshakeIsReportedAsTheDisconnectReason() {
        for (Throwable thrown : new Throwable[] {
            new DecoderException(new SSLHandshakeException("Received fatal alert: certificate_required")),
            new SSLHandshakeException("Received fatal alert: certificate_required")
        }) {
            Losses losses = new Losses();
            EmbeddedChannel channel = new EmbeddedChannel();
            NodeLink link = new NodeLink(
                    losses,
                    new WriteBatcher(channel.eventLoop()),
                    RedisProtocol.RESP2,
                    Limits.DEFAULT,
                    MemoryBudget.UNBOUNDED);
            channel.pipeline().addLast(link);
            channel.pipeline().fireExceptionCaught(thrown);
            assertThat(losses.why)
                    .containsExactly(
                            "TLS connection failed: Received fatal alert: certificate_required; the server requires a"
                                    + " trusted client certificate: set nodes.tls.certificate or --nodes-certificate (in a Java application, NodeOptions.withSslContext)");
            channel.finishAndReleaseAll();
            assertThat(losses.why).hasSize(1);
        }
    }
}
