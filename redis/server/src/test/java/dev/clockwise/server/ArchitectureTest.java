package dev.clockwise.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import dev.clockwise.testkit.ModuleArchitecture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of the server module. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                RouterServer.class,
                List.of(
                        "dev.clockwise.server.json",
                        "dev.clockwise.server.page",
                        "dev.clockwise.server.front",
                        "dev.clockwise.server.hot",
                        "dev.clockwise.server.document",
                        "dev.clockwise.server",
                        "dev.clockwise.server.admin.http",
                        "dev.clockwise.server.admin.status",
                        "dev.clockwise.server.admin.metrics",
                        "dev.clockwise.server.admin"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.topology..",
                        "dev.clockwise.hash",
                        "dev.clockwise.local",
                        "dev.clockwise.inspect..",
                        "dev.clockwise.planner",
                        "dev.clockwise.load",
                        "dev.clockwise.placement",
                        "dev.clockwise.movement",
                        "dev.clockwise.router..",
                        "dev.clockwise.wire..",
                        "com.sun.management",
                        "org.apache.datasketches.frequencies",
                        "io.netty..",
                        "io.prometheus..",
                        "java.io",
                        "java.lang..",
                        "java.math",
                        "java.net",
                        "java.nio",
                        "java.nio.charset",
                        "java.nio.file..",
                        "java.security..",
                        "java.time..",
                        "java.util",
                        "java.util.concurrent..",
                        "java.util.function",
                        "java.util.regex",
                        "java.util.stream",
                        "java.util.zip",
                        "javax.crypto..",
                        "javax.net.ssl",
                        "org.jspecify.annotations",
                        "org.slf4j",
                        "tools.jackson.core..",
                        "tools.jackson.jr.."));
    }

    @Test
    void onlyTheLessonStartsAServer() {
        noClasses()
                .that(not(resideInAnyPackage("dev.clockwise.server.page")))
                .should()
                .dependOnClassesThat(resideInAnyPackage("dev.clockwise.local"))
                .check(classes);
    }

    @Test
    void onlyTheAdminServerAndItsTransportUseHttp() {
        noClasses()
                .that(not(resideInAnyPackage("..admin", "..admin.http")))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.netty.handler.codec.http", "..admin.http"))
                .check(classes);
    }

    @Test
    void onlyTheMetricsPackageUsesPrometheus() {
        noClasses()
                .that(not(resideInAnyPackage("..admin.metrics")))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.prometheus.."))
                .check(classes);
    }

    @Test
    void redisIsReachedThroughTheSharedClientAndParsers() throws IOException {
        assertUsesSharedRedisClient();
    }
}
