package dev.clockwise.server.front;

import dev.clockwise.router.node.Descriptors;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client in, or not. It works in the listener's own event loop. So a crowd of refused clients never holds file
 * descriptors while it waits for a busy loop.
 */
public final class ClientFilter extends ChannelInboundHandlerAdapter {

    private static final byte[] TOO_MANY = "-ERR max number of clients reached\r\n".getBytes(StandardCharsets.US_ASCII);

    private final FrontOptions options;
    private final Descriptors descriptors;
    private final Refusals refusals;
    private final AtomicInteger present = new AtomicInteger();

    /** The filter of one listener. */
    public ClientFilter(FrontOptions options, Descriptors descriptors, Refusals refusals) {
        this.options = options;
        this.descriptors = descriptors;
        this.refusals = refusals;
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        Channel client = (Channel) accepted;
        Refusal refusal = admit(client);
        if (refusal == null) {
            listener.fireChannelRead(client);
            return;
        }
        refusals.add(refusal, client.remoteAddress());
        listener.channel().eventLoop().register(client).addListener(registered -> {
            if (refusal != Refusal.NETWORK && options.tls() == null) {
                Future<?> unused = client.writeAndFlush(Unpooled.wrappedBuffer(TOO_MANY));
            }
            Future<?> unused = client.close();
        });
    }

    /** Gives the client a place until it closes, or reports why it gets none. */
    private @Nullable Refusal admit(Channel client) {
        if (!isAllowed(client)) {
            return Refusal.NETWORK;
        }
        if (present.get() >= options.limits().clients()) {
            return Refusal.CLIENTS;
        }
        if (!descriptors.takeForNewClient()) {
            return Refusal.DESCRIPTORS;
        }
        present.incrementAndGet();
        client.closeFuture().addListener(gone -> {
            present.decrementAndGet();
            descriptors.giveBack();
        });
        return null;
    }

    private boolean isAllowed(Channel client) {
        return options.allow().isEmpty()
                || (client.remoteAddress() instanceof InetSocketAddress from
                        && options.allow().stream().anyMatch(subnet -> subnet.contains(from.getAddress())));
    }
}
