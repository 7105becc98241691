package dev.clockwise.spymemcached;

import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;

/** The rules of construction of module spymemcached. */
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
