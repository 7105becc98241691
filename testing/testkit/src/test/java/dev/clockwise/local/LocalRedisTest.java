package dev.clockwise.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting and stopping a local Redis server, and the selection of its binary. */
class LocalRedisTest {

    @TempDir
    private Path directory = Path.of("");

    private Path writeFakeBinary(String name, String versionOutput) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\necho '" + versionOutput + "'\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void explicitPortMustBeFree() throws Exception {
        int port;
        try (LocalRedis firstServer = LocalRedis.start()) {
            port = firstServer.port();
            assertThatIOException().isThrownBy(() -> LocalRedis.start(port)).isInstanceOf(BindException.class);
        }
        try (LocalRedis secondServer = LocalRedis.start(port, "--requirepass", "a b");
                TestClient client = new TestClient(port)) {
            assertThat(client.call("PING")).startsWith("-NOAUTH");
            assertThat(Files.getPosixFilePermissions(secondServer.directory()))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void interruptedThreadCanCloseSuspendedServer() throws Exception {
        LocalRedis redis = LocalRedis.start();
        try (redis) {
            assertThat(new ProcessBuilder(
                                    "sh", "-c", "kill -STOP " + redis.process().pid())
                            .start()
                            .waitFor())
                    .isZero();
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(redis.process().isAlive()).isFalse();
        assertThat(redis.directory()).doesNotExist();
    }

    @Test
    void selectsFirstBinaryWithSupportedVersion() throws Exception {
        Map<String, String> environment = Map.of("PATH", ":/nowhere:" + directory);
        writeFakeBinary("redis-server", "Redis server v=6.0.16 sha=0");
        // Redis 6.0 is too old, so the bundled 6.2 binary is selected.
        assertThat(RedisBinary.select(environment).version()).startsWith("6.2.");
        writeFakeBinary("valkey-server", "Valkey server v=8.0.1 sha=0");
        assertThat(RedisBinary.select(environment)).hasToString("Valkey 8.0.1");
        writeFakeBinary("redis-server", "Redis server v=10.0.0 sha=0");
        assertThat(RedisBinary.select(environment)).hasToString("Redis 10.0.0");
    }

    @Test
    void environmentVariableSelectsBinary() throws Exception {
        Path binary = writeFakeBinary("redis-server", "Redis server v=7.2.0");
        Map<String, String> environment = Map.of("CLOCKWISE_REDIS", binary.toString());
        assertThat(RedisBinary.select(environment).path()).isEqualTo(binary);
        assertThat(RedisBinary.select(Map.of("CLOCKWISE_REDIS", "bundled", "PATH", directory.toString()))
                        .version())
                .startsWith("6.2.");
        writeFakeBinary("redis-server", "Redis server v=5.0.7");
        assertThatIOException()
                .isThrownBy(() -> RedisBinary.select(environment))
                .withMessageContainingAll("CLOCKWISE_REDIS", "6.2 or newer", "Redis 5.0.7");
    }

    @Test
    void skipsBundledBinaryThatCannotRun() throws Exception {
        List<String> resources = new ArrayList<>(List.of("dev/clockwise/local/lacks-a-library"));
        assertThatIOException()
                .isThrownBy(() -> RedisBinary.unpack(resources))
                .withMessageContainingAll("libssl", "install redis-server");
        resources.addAll(
                RedisBinary.bundledResourcesFor(System.getProperty("os.name") + " " + System.getProperty("os.arch")));
        assertThat(RedisBinary.unpack(resources).version()).startsWith("6.2.");
    }

    @Test
    void bundledBinariesExistForEverySupportedPlatform() throws Exception {
        for (String platform : List.of("Linux amd64", "Linux aarch64", "Mac OS X x86_64", "Mac OS X aarch64")) {
            assertThat(RedisBinary.bundledResourcesFor(platform))
                    .allMatch(name -> RedisBinary.class.getResource("/" + name) != null);
        }
        assertThatIOException()
                .isThrownBy(() -> RedisBinary.bundledResourcesFor("Windows 11 amd64"))
                .withMessageContaining("WSL");
    }
}
