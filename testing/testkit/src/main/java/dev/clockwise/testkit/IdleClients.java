package dev.clockwise.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that holds many idle connections to a local Redis server, each after one successful PING. It runs as a
 * separate process because of the per-process limit on open files.
 */
public final class IdleClients {

    private IdleClients() {}

    /**
     * Opens the connections, prints {@code open}, and holds them until standard input ends.
     *
     * @param arguments the server's loopback port and the number of connections
     * @throws IOException if a connection is refused or closed
     */
    public static void main(String[] arguments) throws IOException {
        InetSocketAddress server =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        int count = Integer.parseInt(arguments[1]);
        List<SocketChannel> clients = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            SocketChannel client = SocketChannel.open(server);
            clients.add(client);
            client.write(ByteBuffer.wrap("PING\r\n".getBytes(StandardCharsets.US_ASCII)));
            if (client.read(ByteBuffer.allocate(16)) < 0) {
                throw new IOException("the server closed connection " + i + " of " + count);
            }
        }
        System.out.println("open");
        byte[] unused = System.in.readAllBytes();
        for (SocketChannel client : clients) {
            client.close();
        }
    }
}
