package dev.clockwise.inspect;

import dev.clockwise.testkit.ModuleArchitecture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dependency rules of this module. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                ConnectedRouters.class,
                List.of("dev.clockwise.inspect.client", "dev.clockwise.inspect"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.hash",
                        "dev.clockwise.placement",
                        "dev.clockwise.router..",
                        "dev.clockwise.topology..",
                        "dev.clockwise.wire.reply",
                        "dev.clockwise.wire.resp",
                        "io.netty..",
                        "java..",
                        "org.jspecify.annotations",
                        "org.slf4j"));
    }

    @Test
    void redisIsReachedThroughTheSharedClientAndParsers() throws IOException {
        assertUsesSharedRedisClient();
    }
}
