package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the life cycle of a {@link RedisServer}, and how {@link TestClient} reads its replies. */
class RedisServerTest {

    @Test
    void servesCommandsUntilClosed() throws Exception {
        RedisServer server = RedisServer.start();
        try (server;
                TestClient connection = server.connect()) {
            byte[] binary = {0, '\r', '\n', (byte) 0xff};
            connection.send(TestClient.request("ECHO".getBytes(StandardCharsets.US_ASCII), binary));
            connection.send("SETBIT", "k", "0", "1");
            connection.send("STRLEN", "k");
            assertThat(connection.readBytes()).isEqualTo(binary);
            assertThat(connection.readNumber()).isZero();
            assertThat(connection.readNumber()).isEqualTo(1);
            assertThat(server.process().isAlive()).isTrue();
        }
        assertThat(server.process().isAlive()).isFalse();
        assertThatIOException().isThrownBy(server::connect);
        server.close();
    }

    @Test
    void closeDeletesWorkingDirectory() throws Exception {
        Path directory;
        try (RedisServer server = RedisServer.start("--cluster-enabled", "yes")) {
            directory = server.directory();
            assertThat(directory).isDirectoryContaining("glob:**nodes.conf");
        }
        assertThat(directory).doesNotExist();
    }

    @Test
    void concurrentServersGetDistinctPorts() throws Exception {
        try (RedisServer firstServer = RedisServer.start();
                RedisServer secondServer = RedisServer.start()) {
            assertThat(firstServer.port()).isNotEqualTo(secondServer.port());
        }
    }

    @Test
    void failedStartReportsReasonAndCleansUp() {
        assertThatIOException()
                .isThrownBy(() -> RedisServer.start("--no-such-option", "yes"))
                .withMessageStartingWith("redis-server exited with code 1: ")
                .withMessageContaining("no-such-option");
        assertThat(ProcessHandle.current()
                        .descendants()
                        .map(ProcessHandle::info)
                        .map(ProcessHandle.Info::command))
                .filteredOn(Optional::isPresent)
                .noneMatch(command -> command.orElseThrow().contains("redis-server"));
    }

    @Test
    void unexpectedReplyTypeThrows() throws Exception {
        try (RedisServer server = RedisServer.start()) {
            assertReadNumberFails(
                    server, "expected a reply that starts with : but got \"-ERR unknown command ", "NOSUCH");
            assertReadNumberFails(server, "expected a reply that starts with : but got \"$-1\"", "GET", "absent");
            try (TestClient connection = server.connect()) {
                connection.send("GET", "absent");
                assertThatIOException()
                        .isThrownBy(connection::readBytes)
                        .withMessage("expected a bulk string but the reply is null");
                connection.send("QUIT");
                assertThatIOException().isThrownBy(connection::readBytes).withMessageContaining("+OK");
                assertThatIOException()
                        .isThrownBy(connection::readBytes)
                        .withMessage("the connection was closed before a reply");
            }
        }
    }

    private static void assertReadNumberFails(RedisServer server, String message, String... command)
            throws IOException {
        try (TestClient connection = server.connect()) {
            connection.send(command);
            assertThatIOException().isThrownBy(connection::readNumber).withMessageStartingWith(message);
        }
    }
}
