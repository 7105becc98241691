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
 * A Unix domain socket through which {@code clockwise move} (using {@link ProvisioningClient}) requests embedded Redis
 * servers from {@code clockwise up}. A move needs each server before it appears in the topology. The socket is in a
 * private temporary directory, so only the same user can connect.
 *
 * <p>Each connection receives one line: the address of a new server, or an error message.
 */
final class ProvisioningSocket implements AutoCloseable {

    static final String DIRECTORY_PREFIX = "clockwise-desk-";
    static final String SOCKET_FILE = "socket";

    /** The file that contains the path of the served topology. */
    static final String TOPOLOGY_PATH_FILE = "serves";

    /** Starts and releases embedded servers. */
    interface Provider {
        /** Starts a server and returns its address. */
        String reserve() throws IOException, InterruptedException;

        /** Called when the client disconnects. Stops the server unless a topology version has referenced it. */
        void release(String address);
    }

    private final Watchdog watchdog;
    private final ServerSocketChannel socket;
    private final Provider provider;

    ProvisioningSocket(Path topology, Provider provider) throws IOException {
        this.provider = provider;
        watchdog = Watchdog.forDirectory(DIRECTORY_PREFIX);
        socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            socket.bind(UnixDomainSocketAddress.of(watchdog.directory().resolve(SOCKET_FILE)));
            Files.writeString(
                    watchdog.directory().resolve(TOPOLOGY_PATH_FILE),
                    topology.toRealPath().toString());
        } catch (IOException e) {
            close();
            throw e;
        }
        startAcceptThread();
    }

    private void startAcceptThread() {
        Thread thread = new Thread(this::serve, "clockwise-desk");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        try (SocketChannel client = socket.accept()) {
            startAcceptThread();
            String address;
            try {
                address = provider.reserve();
            } catch (IOException e) {
                client.write(StandardCharsets.UTF_8.encode(e.getMessage() + "\n"));
                return;
            }
            try {
                client.write(StandardCharsets.UTF_8.encode(address + "\n"));
                client.read(ByteBuffer.allocate(1)); // blocks until the client disconnects
            } finally {
                provider.release(address);
            }
        } catch (IOException ignored) {
            // The socket was closed or the client exited.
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
