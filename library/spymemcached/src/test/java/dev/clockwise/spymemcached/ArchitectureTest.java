package dev.clockwise.spymemcached;

import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;

/** Checks the architecture rules of the spymemcached module. */
class ArchitectureTest extends ModuleArchitecture {
    ArchitectureTest() {
        super(
                TopologyClient.class,
                List.of("dev.clockwise.spymemcached"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.topology",
                        "dev.clockwise.topology.document",
                        "java.io",
                        "java.lang..",
                        "java.net",
                        "java.nio.channels",
                        "java.util..",
                        "net.spy.memcached..",
                        "org.jspecify.annotations"));
    }
}
