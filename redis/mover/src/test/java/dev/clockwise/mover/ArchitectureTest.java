package dev.clockwise.mover;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import dev.clockwise.mover.audit.Audit;
import dev.clockwise.testkit.ModuleArchitecture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of construction of the mover. */
class ArchitectureTest extends ModuleArchitecture {
    ArchitectureTest() {
        super(
                Audit.class,
                List.of(
                        "dev.clockwise.mover.identity",
                        "dev.clockwise.mover.probe",
                        "dev.clockwise.mover.traffic",
                        "dev.clockwise.mover.server",
                        "dev.clockwise.mover.throttle",
                        "dev.clockwise.mover.key",
                        "dev.clockwise.mover.value",
                        "dev.clockwise.mover.tracking",
                        "dev.clockwise.mover.copy",
                        "dev.clockwise.mover.history",
                        "dev.clockwise.mover.audit",
                        "dev.clockwise.mover.preflight",
                        "dev.clockwise.mover.move",
                        "dev.clockwise.mover.cluster",
                        "dev.clockwise.mover.change"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.hash",
                        "dev.clockwise.inspect..",
                        "dev.clockwise.placement",
                        "dev.clockwise.planner",
                        "dev.clockwise.router..",
                        "dev.clockwise.topology..",
                        "dev.clockwise.wire.command",
                        "dev.clockwise.wire.reply",
                        "dev.clockwise.wire.resp",
                        "io.netty..",
                        "java.io",
                        "java.lang..",
                        "java.math",
                        "java.nio",
                        "java.net",
                        "java.nio.charset",
                        "java.nio.file",
                        "java.time..",
                        "java.util..",
                        "org.jspecify.annotations",
                        "org.slf4j"));
    }

    @Test
    void moverReachesNodesOnlyThroughTheNodeClients() {
        noClasses()
                .should()
                .accessClassesThat()
                .haveNameMatching(".*\\.(NodeConnection|Dialer|Fleet|FleetLoop|InternalCall)|io\\.netty\\.buffer\\..*")
                .check(classes);
    }

    @Test
    void redisIsReachedThroughTheSharedClientAndParsers() throws IOException {
        assertUsesSharedRedisClient();
    }

    @Test
    void onlySlotMoveRecordsAndLogReadersUseFiles() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(ClusterMoveRecord|SlotMovePlanner|ServerAccess|MonitorLogReader)")
                .should()
                .accessClassesThat()
                .resideInAnyPackage("java.io", "java.nio.file")
                .check(classes);
    }
}
