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
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FaultProxyTest {

    /** How long nothing may come where nothing should. */
    private static final int SILENCE_MILLIS = 100;

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger echoed = new AtomicInteger();
    private ServerSocket target;
    private FaultProxy proxy;

    /** A server that sends back what it gets. */
    @BeforeEach
    void start() throws IOException {
        target = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        proxy = FaultProxy.start(target.getLocalPort());
        begin(() -> {
            while (true) {
                Socket socket = target.accept();
                begin(() -> echo(socket));
            }
        });
    }

    private interface Work {
        void run() throws IOException;
    }

    private void begin(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException ended) {
                /* As tests end it. */
            }
        });
        synchronized (threads) {
            threads.add(thread);
        }
        thread.start();
    }

    private void echo(Socket socket) throws IOException {
        try (socket) {
            byte[] bytes = new byte[64 << 10];
            for (int count = socket.getInputStream().read(bytes);
                    count >= 0;
                    count = socket.getInputStream().read(bytes)) {
                echoed.addAndGet(count);
                socket.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        proxy.close();
        target.close();
        for (Thread thread : List.copyOf(threads)) {
            thread.join();
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("fault-proxy-" + proxy.port());
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
        socket.setSoTimeout(20_000);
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

    private static String ask(Socket socket, String text) throws IOException {
        send(socket, text);
        return read(socket, text.length());
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(20_000);
    }

    private static void assertReset(Socket socket) {
        assertThatIOException().isThrownBy(() -> socket.getInputStream().read()).withMessageContaining("reset");
    }

    @Test
    void forwardsDataAndEof() throws Exception {
        byte[] sent = new byte[5_000_000];
        new SplittableRandom(1).nextBytes(sent);
        try (Socket socket = connect();
                Socket other = connect()) {
            begin(() -> {
                socket.getOutputStream().write(sent);
                socket.shutdownOutput();
            });
            assertThat(socket.getInputStream().readAllBytes()).isEqualTo(sent);
            assertThat(ask(other, "hello")).isEqualTo("hello");
            assertThat(proxy.acceptedCount()).isEqualTo(2);
        }
    }

    @Test
    void unreachableTargetResetsClient() throws Exception {
        target.close();
        try (Socket socket = connect()) {
            assertReset(socket);
        }
    }

    @Test
    void anotherTargetServesNewConnections() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Socket before = connect()) {
            assertThat(ask(before, "a")).isEqualTo("a");
            proxy.setTarget(other.getLocalPort());
            try (Socket after = connect();
                    Socket accepted = other.accept()) {
                send(accepted, "b");
                assertThat(read(after, 1)).isEqualTo("b");
            }
            assertThat(ask(before, "c")).isEqualTo("c");
        }
    }

    @Test
    void refusesAndListensAgainAtTheSamePort() throws Exception {
        int port = proxy.port();
        for (int i = 0; i < 20; i++) {
            try (Socket socket = connect()) {
                assertThat(ask(socket, "a")).isEqualTo("a");
                proxy.setFault(NetworkFault.REFUSING);
                assertReset(socket);
                assertThat(proxy.openConnections()).isZero();
                assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
            }
            proxy.setFault(NetworkFault.NONE);
        }
        assertThat(proxy.port()).isEqualTo(port);
        try (Socket socket = connect()) {
            assertThat(ask(socket, "b")).isEqualTo("b");
        }
    }

    @Test
    void pausedProxyLosesNoData() throws Exception {
        try (Socket before = connect()) {
            ask(before, "a");
            proxy.setFault(NetworkFault.STALLED);
            send(before, "b");
            try (Socket within = connect()) {
                send(within, "c");
                assertSilent(within);
                assertSilent(before);
                assertThat(echoed).hasValue(1);
                proxy.setFault(NetworkFault.NONE);
                assertThat(read(before, 1)).isEqualTo("b");
                assertThat(read(within, 1)).isEqualTo("c");
            }
        }
    }

    @Test
    void cutsOneClientOffByItsFirstBytes() throws Exception {
        try (Socket before = connect()) {
            ask(before, "a");
            proxy.isolateClient("a");
            send(before, "x");
            try (Socket within = connect();
                    Socket other = connect()) {
                send(within, "a");
                ask(other, "b");
                ask(other, "a");
                assertSilent(within);
                assertThat(echoed).hasValue(3);
                proxy.setFault(NetworkFault.NONE);
                assertThat(read(before, 1)).isEqualTo("x");
                assertThat(read(within, 1)).isEqualTo("a");
            }
        }
    }

    @Test
    void connectionStaysBrokenAfterDroppingRequests() throws Exception {
        try (Socket quiet = connect();
                Socket socket = connect()) {
            ask(quiet, "a");
            proxy.setFault(NetworkFault.DROP_REQUESTS);
            send(socket, "b");
            assertSilent(socket);
            proxy.setFault(NetworkFault.NONE);
            send(socket, "c");
            assertSilent(socket);
            assertThat(echoed).hasValue(1);
            assertThat(ask(quiet, "d")).isEqualTo("d");
        }
    }

    @Test
    void muteForwardsRequestsAndDropsReplies() throws Exception {
        try (Socket socket = connect()) {
            proxy.setFault(NetworkFault.DROP_REPLIES);
            send(socket, "abc");
            assertSilent(socket);
            assertThat(echoed).hasValue(3);
        }
    }

    @Test
    void halfCloseSendsEofToClient() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, "a");
            proxy.setFault(NetworkFault.HALF_CLOSED);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            send(socket, "b");
            socket.shutdownOutput();
            try (Socket other = connect()) {
                assertThat(other.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void resetsAmidAReply() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, "abc");
            proxy.setFault(NetworkFault.resetAfter(5));
            send(socket, "0123456789");
            /* A reset may overtake what was sent before it. */
            assertThatIOException()
                    .isThrownBy(() -> assertThat(read(socket, 10)).hasSizeLessThanOrEqualTo(5))
                    .withMessageContaining("reset");
            try (Socket next = connect()) {
                assertThat(ask(next, "0123")).isEqualTo("0123");
                send(next, "4");
                assertThatIOException().isThrownBy(() -> read(next, 2)).withMessageContaining("reset");
            }
        }
    }

    @Test
    void stallsAmidAReplyAndLosesNothing() throws Exception {
        try (Socket socket = connect()) {
            proxy.setFault(NetworkFault.stallAfter(4));
            send(socket, "0123456789");
            assertThat(read(socket, 4)).isEqualTo("0123");
            assertSilent(socket);
            proxy.setFault(NetworkFault.NONE);
            assertThat(read(socket, 6)).isEqualTo("456789");
            assertThat(ask(socket, "a")).isEqualTo("a");
        }
    }

    @Test
    void sendsGarbageOnceInPlaceOfReplies() throws Exception {
        try (Socket socket = connect()) {
            ask(socket, "a");
            proxy.setFault(NetworkFault.garbage(bytes("#$%")));
            assertThat(ask(socket, "abc")).isEqualTo("#$%");
            proxy.setFault(NetworkFault.NONE);
            send(socket, "d");
            assertSilent(socket);
        }
    }

    @Test
    void slowFaultDelaysTraffic() throws Exception {
        try (Socket socket = connect()) {
            Duration delay = Duration.ofMillis(50);
            proxy.setFault(NetworkFault.slow(delay, 1_000_000));
            assertThat(timeOf(socket, "abc")).isGreaterThanOrEqualTo(delay.multipliedBy(2));
            proxy.setFault(NetworkFault.slow(Duration.ZERO, 100));
            assertThat(timeOf(socket, "0123456789")).isGreaterThanOrEqualTo(Duration.ofMillis(200));
            proxy.setFault(NetworkFault.NONE);
            assertThat(ask(socket, "a")).isEqualTo("a");
        }
    }

    private static Duration timeOf(Socket socket, String text) throws IOException {
        long begin = System.nanoTime();
        assertThat(ask(socket, text)).isEqualTo(text);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    @Test
    void resetAllResetsOpenConnections() throws Exception {
        try (Socket one = connect();
                Socket two = connect()) {
            ask(one, "a");
            ask(two, "b");
            proxy.resetAll();
            assertReset(one);
            assertReset(two);
            try (Socket next = connect()) {
                assertThat(ask(next, "c")).isEqualTo("c");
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
