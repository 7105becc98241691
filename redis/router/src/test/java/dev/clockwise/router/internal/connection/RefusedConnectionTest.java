package dev.clockwise.router.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.sentinel.Sentinels;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.testkit.FreePorts;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the classification of failed connection attempts on the real transports. */
class RefusedConnectionTest {

    /** The messages are German only if the C library's translations are installed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusalIsRecognizedInAnotherLocale(boolean nio) throws Exception {
        List<String> command = ChildJvm.command(Client.class, "-Dio.netty.transport.noNative=" + nio);
        command.add("127.0.0.1:" + FreePorts.take());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        Process client = builder.redirectErrorStream(true).start();

        assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("kind=NOT_LISTENING, text=Connection refused");
    }

    @Test
    void otherErrorsOfTheSameTypeAreNotRefusals() {
        try (EventLoops loops = EventLoops.start("test", 1)) {
            assertThat(loops.isRefusal(new ConnectTimeoutException("connection timed out"), 0))
                    .isFalse();
            assertThat(loops.isRefusal(
                            new ConnectException("Connection timed out"),
                            Duration.ofSeconds(3).toNanos()))
                    .isFalse();
            assumeTrue(Epoll.isAvailable(), "needs epoll");
            assertThat(loops.isRefusal(
                            new ConnectException("connect(..) failed: Operation not permitted: /127.0.0.1:1"), 0))
                    .isFalse();
        }
    }

    /** Prints why two connection attempts fail. The first one may be too slow to be classified, as it loads classes. */
    static final class Client {
        private Client() {}

        public static void main(String[] arguments) {
            try (EventLoops loops = EventLoops.start("client", 1)) {
                EventLoop loop = loops.loops().get(0);
                Dialer dialer = Sentinels.newDialer(
                        loops,
                        loop,
                        NodeOptions.of("client").withConnectTimeout(Duration.ofSeconds(60)),
                        Handshake.Step.NONE);
                for (int i = 0; i < 2; i++) {
                    System.out.println(CompletableFuture.supplyAsync(
                                    () -> NodeConnection.forMover(
                                            Node.of(arguments[0]), RedisProtocol.CONTROL, dialer, () -> 0),
                                    loop)
                            .thenComposeAsync(
                                    connection ->
                                            connection.connectNow().thenApply(settled -> connection.disconnectReason()),
                                    loop)
                            .join());
                }
            }
        }
    }
}
