package dev.clockwise.cli.up;

import dev.clockwise.local.Watchdog;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where a {@link ServerOrder} of another process gets an embedded server. A move needs the server before any document names
 * it. The desk is a Unix socket in a private temporary folder, so only the same user reaches it.
 *
 * <p>Each connection gets one line: an address, or why there is none.
 */
final class ServerDesk implements AutoCloseable {

    static final String PREFIX = "clockwise-desk-";
    static final String SOCKET = "socket";

    /** The file that holds the path of the topology. */
    static final String SERVES = "serves";

    /** Who has the servers. */
    interface Supply {
        /** Starts a server, and gives its address. */
        String reserve() throws IOException, InterruptedException;

        /** The order has ended. The server stays only if a document has named it. */
        void release(String address);
    }

    private final Watchdog watchdog;
    private final ServerSocketChannel socket;
    private final Supply supply;

    ServerDesk(Path topology, Supply supply) throws IOException {
        this.supply = supply;
        watchdog = Watchdog.ofFolder(PREFIX);
        socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            socket.bind(UnixDomainSocketAddress.of(watchdog.folder().resolve(SOCKET)));
            Files.writeString(
                    watchdog.folder().resolve(SERVES), topology.toRealPath().toString());
        } catch (IOException e) {
            close();
            throw e;
        }
        awaitNextOrder();
    }

    private void awaitNextOrder() {
        Thread thread = new Thread(this::serve, "clockwise-desk");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        try (SocketChannel order = socket.accept()) {
            awaitNextOrder();
            String address;
            try {
                address = supply.reserve();
            } catch (IOException e) {
                order.write(StandardCharsets.UTF_8.encode(e.getMessage() + "\n"));
                return;
            }
            try {
                order.write(StandardCharsets.UTF_8.encode(address + "\n"));
                order.read(ByteBuffer.allocate(1)); // until the other process closes or dies
            } finally {
                supply.release(address);
            }
        } catch (IOException ignored) {
            // The desk is closed, or the other process has gone.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        try (watchdog) {
            socket.close();
        }
    }
}
