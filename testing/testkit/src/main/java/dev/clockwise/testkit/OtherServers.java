package dev.clockwise.testkit;

import dev.clockwise.local.RedisBinary;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/**
 * Server programs beside the {@linkplain RedisServer#version usual one}. An environment variable holds the path of each.
 * Without it, the calling test is skipped. {@code .ci/install} installs them, and {@code ./verify} sets the variables.
 */
public final class OtherServers {

    private OtherServers() {}

    /** Redis 8 or newer, from {@code CLOCKWISE_REDIS_8}. */
    public static RedisBinary redis8() throws IOException, InterruptedException {
        return named("CLOCKWISE_REDIS_8");
    }

    /** Valkey 9 or newer, from {@code CLOCKWISE_VALKEY}. */
    public static RedisBinary valkey() throws IOException, InterruptedException {
        return named("CLOCKWISE_VALKEY");
    }

    private static RedisBinary named(String variable) throws IOException, InterruptedException {
        String path = System.getenv().getOrDefault(variable, "");
        Assumptions.assumeFalse(path.isEmpty(), variable + " is not set: name the server's program to run this test");
        return RedisBinary.probe(Path.of(path));
    }
}
