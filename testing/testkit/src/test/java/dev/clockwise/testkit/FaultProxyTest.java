package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests each {@link NetworkFault} with a proxy in front of an echo server. */
class FaultProxyTest {

    /** How long to wait before concluding that no data arrives. */
    private static final int SILENCE_MILLIS = 100;

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger echoedBytes = new AtomicInteger();
    private ServerSocket target;
    private Thread acceptor;
    private FaultProxy proxy;

    /** Starts an echo server and its proxy. */
    @BeforeEach
    void start() throws IOException {
        target = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        proxy = FaultProxy.start(target.getLocalPort());
        acceptor = runInBackground(() -> {
            while (true) {
                Socket socket = target.accept();
                runInBackground(() -> echo(socket));
            }
        });
    }

    private interface Task {
        void run() throws IOException;
    }

    private Thread runInBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Expected when the test closes the socket.
            }
        });
        synchronized (threads) {
            threads.add(thread);
        }
        thread.start();
        return thread;
    }

    private void echo(Socket socket) throws IOException {
        try (socket) {
            byte[] bytes = new byte[64 << 10];
            for (int count = socket.getInputStream().read(bytes);
                    count >= 0;
                    count = socket.getInputStream().read(bytes)) {
                echoedBytes.addAndGet(count);
                socket.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        proxy.close();
        closeTarget();
        for (Thread thread : List.copyOf(threads)) {
            thread.join();
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("fault-proxy-" + proxy.port());
    }

    /** A closed server socket keeps listening until the thread that is blocked in {@code accept} has returned. */
    private void closeTarget() throws IOException, InterruptedException {
        target.close();
        acceptor.join();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
        socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
        return socket;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(bytes(text));
    }

    private static String read(Socket socket, int count) throws IOException {
        return new String(socket.getInputStream().readNBytes(count), StandardCharsets.US_ASCII);
    }

    private static String roundTrip(Socket socket, String text) throws IOException {
        send(socket, text);
        return read(socket, text.length());
    }

    private static void assertNothingReceived(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
    }

    private static void assertReset(Socket socket) {
        assertThatIOException().isThrownBy(() -> socket.getInputStream().read()).withMessageContaining("reset");
    }

    @Test
    void forwardsDataAndEof() throws Exception {
        byte[] payload = new byte[5_000_000];
        new SplittableRandom(1).nextBytes(payload);
        try (Socket socket = connect();
                Socket otherClient = connect()) {
            runInBackground(() -> {
                socket.getOutputStream().write(payload);
                socket.shutdownOutput();
            });
            assertThat(socket.getInputStream().readAllBytes()).isEqualTo(payload);
            assertThat(roundTrip(otherClient, "hello")).isEqualTo("hello");
            assertThat(proxy.acceptedCount()).isEqualTo(2);
        }
    }

    @Test
    void unreachableTargetResetsClient() throws Exception {
        closeTarget();
        try (Socket socket = connect()) {
            assertReset(socket);
        }
    }

    @Test
    void setTargetAffectsOnlyNewConnections() throws Exception {
        try (ServerSocket newTarget = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Socket existingClient = connect()) {
            assertThat(roundTrip(existingClient, "a")).isEqualTo("a");
            proxy.setTarget(newTarget.getLocalPort());
            try (Socket newClient = connect();
                    Socket serverSocket = newTarget.accept()) {
                send(serverSocket, "b");
                assertThat(read(newClient, 1)).isEqualTo("b");
            }
            assertThat(roundTrip(existingClient, "c")).isEqualTo("c");
        }
    }

    @Test
    void refusesAndListensAgainAtTheSamePort() throws Exception {
        int port = proxy.port();
        for (int i = 0; i < 20; i++) {
            try (Socket socket = connect()) {
                assertThat(roundTrip(socket, "a")).isEqualTo("a");
                proxy.setFault(NetworkFault.REFUSING);
                assertReset(socket);
                assertThat(proxy.openConnections()).isZero();
                assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
            }
            proxy.setFault(NetworkFault.NONE);
        }
        assertThat(proxy.port()).isEqualTo(port);
        try (Socket socket = connect()) {
            assertThat(roundTrip(socket, "b")).isEqualTo("b");
        }
    }

    @Test
    void stalledProxyLosesNoData() throws Exception {
        try (Socket existingClient = connect()) {
            roundTrip(existingClient, "a");
            proxy.setFault(NetworkFault.STALLED);
            send(existingClient, "b");
            try (Socket openedDuringFault = connect()) {
                send(openedDuringFault, "c");
                assertNothingReceived(openedDuringFault);
                assertNothingReceived(existingClient);
                assertThat(echoedBytes).hasValue(1);
                proxy.setFault(NetworkFault.NONE);
                assertThat(read(existingClient, 1)).isEqualTo("b");
                assertThat(read(openedDuringFault, 1)).isEqualTo("c");
            }
        }
    }

    @Test
    void isolatesClientIdentifiedByItsFirstBytes() throws Exception {
        try (Socket existingClient = connect()) {
            roundTrip(existingClient, "a");
            proxy.isolateClient("a");
            send(existingClient, "x");
            try (Socket openedDuringFault = connect();
                    Socket otherClient = connect()) {
                send(openedDuringFault, "a");
                roundTrip(otherClient, "b");
                roundTrip(otherClient, "a");
                assertNothingReceived(openedDuringFault);
                // The server got the first "a" and the other client's two bytes, but nothing from isolated clients.
                assertThat(echoedBytes).hasValue(3);
                proxy.setFault(NetworkFault.NONE);
                assertThat(read(existingClient, 1)).isEqualTo("x");
                assertThat(read(openedDuringFault, 1)).isEqualTo("a");
            }
        }
    }

    @Test
    void connectionStaysBrokenAfterDroppingRequests() throws Exception {
        try (Socket idleClient = connect();
                Socket socket = connect()) {
            roundTrip(idleClient, "a");
            proxy.setFault(NetworkFault.DROP_REQUESTS);
            send(socket, "b");
            assertNothingReceived(socket);
            proxy.setFault(NetworkFault.NONE);
            send(socket, "c");
            assertNothingReceived(socket);
            assertThat(echoedBytes).hasValue(1);
            assertThat(roundTrip(idleClient, "d")).isEqualTo("d");
        }
    }

    @Test
    void dropRepliesStillForwardsRequests() throws Exception {
        try (Socket socket = connect()) {
            proxy.setFault(NetworkFault.DROP_REPLIES);
            send(socket, "abc");
            assertNothingReceived(socket);
            assertThat(echoedBytes).hasValue(3);
        }
    }

    @Test
    void halfCloseSendsEofToClient() throws Exception {
        try (Socket socket = connect()) {
            roundTrip(socket, "a");
            proxy.setFault(NetworkFault.HALF_CLOSED);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            send(socket, "b");
            socket.shutdownOutput();
            try (Socket otherClient = connect()) {
                assertThat(otherClient.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void resetsConnectionMidReply() throws Exception {
        try (Socket socket = connect()) {
            roundTrip(socket, "abc");
            proxy.setFault(NetworkFault.resetAfter(5));
            send(socket, "0123456789");
            /* A reset may overtake what was sent before it. */
            assertThatIOException()
                    .isThrownBy(() -> assertThat(read(socket, 10)).hasSizeLessThanOrEqualTo(5))
                    .withMessageContaining("reset");
            try (Socket newClient = connect()) {
                assertThat(roundTrip(newClient, "0123")).isEqualTo("0123");
                send(newClient, "4");
                assertThatIOException().isThrownBy(() -> read(newClient, 2)).withMessageContaining("reset");
            }
        }
    }

    @Test
    void stallsMidReplyWithoutLosingData() throws Exception {
        try (Socket socket = connect()) {
            proxy.setFault(NetworkFault.stallAfter(4));
            send(socket, "0123456789");
            assertThat(read(socket, 4)).isEqualTo("0123");
            assertNothingReceived(socket);
            proxy.setFault(NetworkFault.NONE);
            assertThat(read(socket, 6)).isEqualTo("456789");
            assertThat(roundTrip(socket, "a")).isEqualTo("a");
        }
    }

    @Test
    void sendsGarbageOnceInPlaceOfReplies() throws Exception {
        try (Socket socket = connect()) {
            roundTrip(socket, "a");
            proxy.setFault(NetworkFault.garbage(bytes("#$%")));
            assertThat(roundTrip(socket, "abc")).isEqualTo("#$%");
            proxy.setFault(NetworkFault.NONE);
            send(socket, "d");
            assertNothingReceived(socket);
        }
    }

    @Test
    void slowFaultDelaysTraffic() throws Exception {
        try (Socket socket = connect()) {
            Duration delay = Duration.ofMillis(50);
            proxy.setFault(NetworkFault.slow(delay, 1_000_000));
            assertThat(roundTripTime(socket, "abc")).isGreaterThanOrEqualTo(delay.multipliedBy(2));
            proxy.setFault(NetworkFault.slow(Duration.ZERO, 100));
            // Ten bytes at 100 bytes per second take 100 ms in each direction.
            assertThat(roundTripTime(socket, "0123456789")).isGreaterThanOrEqualTo(Duration.ofMillis(200));
            proxy.setFault(NetworkFault.NONE);
            assertThat(roundTrip(socket, "a")).isEqualTo("a");
        }
    }

    private static Duration roundTripTime(Socket socket, String text) throws IOException {
        long startNanos = System.nanoTime();
        assertThat(roundTrip(socket, text)).isEqualTo(text);
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Test
    void resetAllResetsOpenConnections() throws Exception {
        try (Socket firstClient = connect();
                Socket secondClient = connect()) {
            roundTrip(firstClient, "a");
            roundTrip(secondClient, "b");
            proxy.resetAll();
            assertReset(firstClient);
            assertReset(secondClient);
            try (Socket newClient = connect()) {
                assertThat(roundTrip(newClient, "c")).isEqualTo("c");
            }
            assertThat(proxy.acceptedCount()).isEqualTo(3);
        }
    }

    @Test
    void rejectsFaultAfterClose() {
        proxy.close();
        proxy.close();
        assertThatIOException()
                .isThrownBy(() -> proxy.setFault(NetworkFault.STALLED))
                .withMessage("the proxy is closed");
        assertThatThrownBy(() -> NetworkFault.resetAfter(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("bytes must be 1 or more (was 0)");
    }
}
