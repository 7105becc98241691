package dev.clockwise.testkit;

import dev.clockwise.local.RedisBinary;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/**
 * Server binaries other than the {@linkplain RedisServer#version default one}. Each is located by an environment
 * variable, and the calling test is skipped if it is unset. {@code .ci/install} installs them, and {@code ./verify}
 * sets the variables.
 */
public final class OtherServers {

    private OtherServers() {}

    /** Returns Redis 8 or newer, from {@code CLOCKWISE_REDIS_8}. */
    public static RedisBinary redis8() throws IOException, InterruptedException {
        return fromEnvironment("CLOCKWISE_REDIS_8");
    }

    /** Returns Valkey 9 or newer, from {@code CLOCKWISE_VALKEY}. */
    public static RedisBinary valkey() throws IOException, InterruptedException {
        return fromEnvironment("CLOCKWISE_VALKEY");
    }

    private static RedisBinary fromEnvironment(String variable) throws IOException, InterruptedException {
        String path = System.getenv().getOrDefault(variable, "");
        Assumptions.assumeFalse(
                path.isEmpty(), variable + " is not set: set it to the path of the server binary to run this test");
        return RedisBinary.probe(Path.of(path));
    }
}
