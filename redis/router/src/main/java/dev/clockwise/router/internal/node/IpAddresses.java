package dev.clockwise.router.internal.node;

import dev.clockwise.topology.internal.text.HostAndPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Parses socket addresses without a name lookup. */
public final class IpAddresses {

    private IpAddresses() {}

    /** Parses {@code IP:PORT} or {@code localhost:PORT}, where the port may be 0. Returns empty for any other text. */
    public static Optional<InetSocketAddress> parse(String text) {
        HostAndPort address;
        try {
            address = HostAndPort.parseListenAddress(text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        String ip = address.host().equals("localhost")
                ? InetAddress.getLoopbackAddress().getHostAddress()
                : address.host();
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(ip))
                .map(host -> new InetSocketAddress(host, address.port()));
    }
}
