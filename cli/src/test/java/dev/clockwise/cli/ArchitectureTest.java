package dev.clockwise.cli;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import dev.clockwise.testkit.ModuleArchitecture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of the CLI module. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                Clockwise.class,
                List.of(
                        "dev.clockwise.cli.log",
                        "dev.clockwise.cli.terminal",
                        "dev.clockwise.cli.files",
                        "dev.clockwise.cli.keys",
                        "dev.clockwise.cli.options",
                        "dev.clockwise.cli.load",
                        "dev.clockwise.cli.owner",
                        "dev.clockwise.cli.explain",
                        "dev.clockwise.cli.balance",
                        "dev.clockwise.cli.change",
                        "dev.clockwise.cli.plan",
                        "dev.clockwise.cli.topology",
                        "dev.clockwise.cli.audit",
                        "dev.clockwise.cli.hot",
                        "dev.clockwise.cli.status",
                        "dev.clockwise.cli.compare",
                        "dev.clockwise.cli.check",
                        "dev.clockwise.cli.diff",
                        "dev.clockwise.cli.assess.prefix",
                        "dev.clockwise.cli.assess",
                        "dev.clockwise.cli.imports",
                        "dev.clockwise.cli.adopt",
                        "dev.clockwise.cli.dialects",
                        "dev.clockwise.cli.up",
                        "dev.clockwise.cli.move",
                        "dev.clockwise.cli.recover",
                        "dev.clockwise.cli.accept",
                        "dev.clockwise.cli.rebalance",
                        "dev.clockwise.cli.password",
                        "dev.clockwise.cli"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.topology..",
                        "dev.clockwise.dialect",
                        "dev.clockwise.difference",
                        "dev.clockwise.local",
                        "dev.clockwise.hash",
                        "dev.clockwise.imports",
                        "dev.clockwise.inspect..",
                        "dev.clockwise.movement",
                        "dev.clockwise.mover..",
                        "dev.clockwise.mover.copy",
                        "dev.clockwise.mover.move",
                        "dev.clockwise.mover.preflight",
                        "dev.clockwise.placement",
                        "dev.clockwise.planner",
                        "dev.clockwise.router.cluster",
                        "dev.clockwise.router.fleet",
                        "dev.clockwise.router.identity",
                        "dev.clockwise.router.io",
                        "dev.clockwise.router.liveness",
                        "dev.clockwise.router.node",
                        "dev.clockwise.router.resharding",
                        "dev.clockwise.router.table",
                        "dev.clockwise.server..",
                        "dev.clockwise.wire.command",
                        "dev.clockwise.wire.reply",
                        "dev.clockwise.wire.resp",
                        "ch.qos.logback..",
                        "com.dynatrace.hash4j..",
                        "java.io",
                        "java.lang..",
                        "java.math",
                        "java.net",
                        "java.nio",
                        "java.nio.channels",
                        "java.nio.charset",
                        "java.nio.file..",
                        "java.security..",
                        "java.text",
                        "java.time..",
                        "java.util",
                        "java.util.concurrent..",
                        "java.util.function",
                        "java.util.regex",
                        "java.util.stream",
                        "javax.net.ssl",
                        "org.apache.datasketches..",
                        "org.jspecify.annotations",
                        "org.slf4j",
                        "picocli"));
    }

    /**
     * The allowed exceptions are: check uses compare to simulate node failures, topology and move use plan to compute
     * movement, move uses up to get servers, and recover reuses move's progress display.
     */
    @Test
    void subcommandsDoNotDependOnEachOther() {
        slices().matching("dev.clockwise.cli.(*)")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(
                        alwaysTrue(),
                        resideInAnyPackage(
                                "..log", "..terminal", "..files", "..keys", "..options", "..cli.load", "..cli.change"))
                .ignoreDependency(resideInAnyPackage("..check"), resideInAnyPackage("..compare"))
                .ignoreDependency(resideInAnyPackage("..cli.topology"), resideInAnyPackage("..plan"))
                .ignoreDependency(resideInAnyPackage("..cli.move"), resideInAnyPackage("..plan", "..up"))
                .ignoreDependency(resideInAnyPackage("..recover"), resideInAnyPackage("..cli.move"))
                .check(classes);
    }

    @Test
    void redisIsReachedThroughTheSharedClientAndParsers() throws IOException {
        assertUsesSharedRedisClient();
    }
}
