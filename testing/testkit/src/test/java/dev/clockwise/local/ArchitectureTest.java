package dev.clockwise.local;

import dev.clockwise.testkit.ModuleArchitecture;
import java.util.List;

/** The module {@code local} uses the JDK only. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(LocalRedis.class, List.of("dev.clockwise.local"), List.of("java..", "org.jspecify.annotations"));
    }
}
