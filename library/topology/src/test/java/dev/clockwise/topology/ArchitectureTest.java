package dev.clockwise.topology;

import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;

/** Checks the architecture rules of the topology module. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                TopologySource.class,
                List.of(
                        "dev.clockwise.topology.text",
                        "dev.clockwise.topology.tls",
                        "dev.clockwise.topology.secret",
                        "dev.clockwise.topology.document",
                        "dev.clockwise.topology.store",
                        "dev.clockwise.topology.file",
                        "dev.clockwise.topology"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.dialect",
                        "dev.clockwise.dialect.hash",
                        "dev.clockwise.hash",
                        "dev.clockwise.placement",
                        "java.io",
                        "java.lang..",
                        "java.math",
                        "java.net",
                        "java.net.http",
                        "java.nio",
                        "java.nio.channels",
                        "java.nio.charset",
                        "java.nio.file..",
                        "java.security..",
                        "java.time",
                        "java.util",
                        "java.util.concurrent..",
                        "java.util.function",
                        "java.util.regex",
                        "java.util.stream",
                        "java.util.zip",
                        "javax.net.ssl",
                        "org.jspecify.annotations",
                        "org.slf4j",
                        "org.snakeyaml.engine..",
                        "tools.jackson.core.."));
    }
}
