package dev.clockwise.router.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;

import io.netty.util.NetUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** A name server on loopback and a hosts file. Routers that start while it is open use them instead of the system's. */
public final class MockDns implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    private static final short CLASS_IN = 1;
    private static final short FLAGS_NOERROR = (short) 0x8580;
    private static final short FLAGS_NXDOMAIN = (short) 0x8583;
    private static final short FLAGS_TRUNCATED = (short) 0x8780;
    private static final short POINTER_TO_QUESTION = (short) 0xc00c;
    private static final int MAX_BIND_ATTEMPTS = 20;

    private record Sockets(ServerSocket tcp, DatagramSocket udp) {}

    private final ServerSocket listener;
    private final DatagramSocket socket;
    private final Map<String, IntFunction<List<String>>> records = new ConcurrentHashMap<>();
    private final AtomicInteger queries = new AtomicInteger();
    private final Path hostsFile;
    private final Map<String, String> properties;
    private volatile boolean silent;
    private volatile boolean truncates;
    private volatile Duration delay = Duration.ZERO;

    /** Starts the server. Routers resolve each name once per {@code interval}. */
    public MockDns(Path folder, Duration interval) throws IOException {
        hostsFile = Files.writeString(folder.resolve("hosts"), "");
        Sockets sockets = bindSamePort();
        listener = sockets.tcp();
        socket = sockets.udp();
        properties = Map.of(
                "clockwise.dns.hostsFile", hostsFile.toString(),
                "clockwise.dns.server", "127.0.0.1:" + socket.getLocalPort(),
                "clockwise.dns.intervalMillis", Long.toString(interval.toMillis()));
        properties.forEach(System::setProperty);
        Thread thread = new Thread(this::serve, "mock-dns");
        thread.setDaemon(true);
        thread.start();
    }

    /** Binds TCP and UDP to one port. Retries, because a free TCP port may be in use for UDP. */
    private static Sockets bindSamePort() throws IOException {
        for (int attempt = 1; ; attempt++) {
            ServerSocket tcp = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            try {
                return new Sockets(tcp, new DatagramSocket(tcp.getLocalSocketAddress()));
            } catch (BindException e) {
                tcp.close();
                if (attempt == MAX_BIND_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Sets a name's IPv4 addresses, which rotate with each answer. A name without addresses does not exist. */
    public void set(String name, String... addresses) {
        setByQuery(name, query -> List.of(addresses));
    }

    /** Makes a name's addresses depend on the number of queries so far. */
    public void setByQuery(String name, IntFunction<List<String>> addresses) {
        records.put(name, addresses);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Delays every answer over UDP. */
    public void setDelay(Duration newDelay) {
        delay = newDelay;
    }

    /** Truncates all answers over UDP, and serves them over TCP. */
    public void answerOnlyOverTcp() {
        truncates = true;
        new Thread(this::serveTcp, "mock-dns-tcp").start();
    }

    private void serveTcp() {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                byte[] message = Arrays.copyOf(in.readNBytes(in.readUnsignedShort()), 512);
                int length = answer(ByteBuffer.wrap(message));
                client.getOutputStream()
                        .write(ByteBuffer.allocate(2 + length)
                                .putShort((short) length)
                                .put(message, 0, length)
                                .array());
            } catch (IOException closed) {
                // The client or the test has ended.
            }
        }
    }

    public void stopAnswering() {
        silent = true;
    }

    public void writeHostsFile(String text) throws IOException {
        Files.writeString(hostsFile, text);
    }

    /** Waits for this many more queries for IPv4 addresses. */
    public void awaitQueries(int count) {
        int target = queries.get() + count;
        await().until(() -> queries.get() >= target);
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                if (truncates) {
                    ByteBuffer.wrap(packet.getData()).putShort(2, FLAGS_TRUNCATED);
                } else {
                    packet.setLength(answer(ByteBuffer.wrap(packet.getData())));
                }
                Thread.sleep(delay.toMillis());
                if (!silent) {
                    socket.send(packet);
                }
            }
        } catch (IOException | InterruptedException closed) {
            // The test has ended.
        }
    }

    /** Turns a query into its response (RFC 1035, section 4.1), and returns the length. */
    private int answer(ByteBuffer message) {
        StringJoiner name = new StringJoiner(".");
        message.position(HEADER_BYTES);
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            name.add(new String(label, US_ASCII));
        }
        boolean ipv4 = message.getShort() == TYPE_A;
        message.putShort(CLASS_IN);
        int query = queries.addAndGet(ipv4 ? 1 : 0);
        List<String> addresses = new ArrayList<>(
                records.getOrDefault(name.toString(), any -> List.of()).apply(query));
        message.putShort(2, addresses.isEmpty() ? FLAGS_NXDOMAIN : FLAGS_NOERROR);
        addresses.removeIf(address -> !ipv4);
        Collections.rotate(addresses, query);
        message.putShort(6, (short) addresses.size()).putInt(8, 0);
        for (String address : addresses) {
            message.putShort(POINTER_TO_QUESTION)
                    .putShort(TYPE_A)
                    .putShort(CLASS_IN)
                    .putInt(0);
            message.putShort((short) 4).put(NetUtil.createByteArrayFromIpAddressString(address));
        }
        return message.position();
    }

    @Override
    public void close() throws IOException {
        properties.keySet().forEach(System::clearProperty);
        socket.close();
        listener.close();
    }
}
