package dev.clockwise.jdbc;

import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;

/** Checks that the module needs only the core module and the JDK. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                Shards.class,
                List.of("dev.clockwise.jdbc"),
                List.of("dev.clockwise", "dev.clockwise.hash", "java..", "javax.sql", "org.jspecify.annotations"));
    }
}
