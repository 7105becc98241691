package dev.clockwise.router;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.clockwise.Placement;
import dev.clockwise.router.internal.command.aggregate.ReplyMerger;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.testkit.ModuleArchitecture;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.bootstrap.Bootstrap;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of the router module. */
class ArchitectureTest extends ModuleArchitecture {

    ArchitectureTest() {
        super(
                Router.class,
                List.of(
                        "dev.clockwise.router.health",
                        "dev.clockwise.router.error",
                        "dev.clockwise.router.spool",
                        "dev.clockwise.router.io",
                        "dev.clockwise.router.node",
                        "dev.clockwise.router.connection",
                        "dev.clockwise.router.transport",
                        "dev.clockwise.router.batch",
                        "dev.clockwise.router.sentinel",
                        "dev.clockwise.router.fence",
                        "dev.clockwise.router.resharding",
                        "dev.clockwise.router.membership",
                        "dev.clockwise.router.table",
                        "dev.clockwise.router.pool",
                        "dev.clockwise.router.identity",
                        "dev.clockwise.router.liveness",
                        "dev.clockwise.router.fleet",
                        "dev.clockwise.router.cluster",
                        "dev.clockwise.router.rejection",
                        "dev.clockwise.router.rehearsal",
                        "dev.clockwise.router.client",
                        "dev.clockwise.router.route",
                        "dev.clockwise.router.script",
                        "dev.clockwise.router.catalog",
                        "dev.clockwise.router.reads",
                        "dev.clockwise.router.backend",
                        "dev.clockwise.router.standalone",
                        "dev.clockwise.router.replication",
                        "dev.clockwise.router.replication.routing",
                        "dev.clockwise.router.cluster.routing",
                        "dev.clockwise.router.hot",
                        "dev.clockwise.router.channels",
                        "dev.clockwise.router.command.aggregate",
                        "dev.clockwise.router.command.scan",
                        "dev.clockwise.router.command.blocking",
                        "dev.clockwise.router.command.transaction",
                        "dev.clockwise.router.command.outage",
                        "dev.clockwise.router.command.session",
                        "dev.clockwise.router.command",
                        "dev.clockwise.router.redis",
                        "dev.clockwise.router.monitor",
                        "dev.clockwise.router"),
                List.of(
                        "dev.clockwise",
                        "dev.clockwise.hash",
                        "dev.clockwise.placement",
                        "dev.clockwise.topology",
                        "dev.clockwise.topology.document",
                        "dev.clockwise.topology.secret",
                        "dev.clockwise.topology.store",
                        "dev.clockwise.topology.text",
                        "dev.clockwise.wire..",
                        "io.netty..",
                        "java.io",
                        "java.lang..",
                        "java.math",
                        "java.net",
                        "java.nio",
                        "java.nio.channels",
                        "java.nio.channels.spi",
                        "java.nio.charset",
                        "java.nio.file",
                        "java.security",
                        "java.time",
                        "java.util",
                        "java.util.concurrent..",
                        "java.util.function",
                        "java.util.random",
                        "java.util.regex",
                        "java.util.stream",
                        "javax.crypto..",
                        "javax.net.ssl",
                        "org.jspecify.annotations",
                        "org.slf4j"));
    }

    @Test
    void connectionAndFleetPackagesDoNotDependOnCommandCode() {
        noClasses()
                .that(resideInAnyPackage(
                        "..router..io",
                        "..router..node",
                        "..router..connection",
                        "..router..transport",
                        "..router..membership",
                        "..router..resharding",
                        "..router..table",
                        "..router..pool",
                        "..router..liveness",
                        "..router..fleet",
                        "..router..client"))
                .should()
                .dependOnClassesThat(resideInAnyPackage("..wire..command")
                        .and(DescribedPredicate.not(JavaClass.Predicates.equivalentTo(CommandKind.class)))
                        .and(DescribedPredicate.not(JavaClass.Predicates.equivalentTo(CommandKind[].class))))
                .check(classes);
    }

    @Test
    void connectionPackagesDoNotDependOnFencingOrTheStore() {
        noClasses()
                .that()
                .resideInAnyPackage("..router..io", "..router..node", "..router..connection", "..router..transport")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("..router..fence", "..topology", "..topology.internal", "..topology..store"))
                .check(classes);
    }

    @Test
    void onlyRoutingCodeLooksUpKeyOwners() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..router..route")
                .and()
                .doNotBelongToAnyOf(MovingKeys.class)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "an owner is asked for",
                        access -> access.getTargetOwner().isEquivalentTo(Placement.class)
                                && access.getName().startsWith("owner")))
                .check(classes);
    }

    @Test
    void timeRandomnessAndConnectionsComeFromTheEnvironment() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(EventLoops.class, LoopClock.class)
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(ThreadLocalRandom.class, Bootstrap.class)
                .check(classes);
    }

    /** {@link ReplyMerger} only extends the error of a part, or marks a malformed part. */
    @Test
    void errorRepliesAreRouterErrorsSoThatTheyAreCounted() {
        noClasses()
                .that()
                .doNotHaveSimpleName("ErrorBuffer")
                .and()
                .doNotBelongToAnyOf(ReplyMerger.class)
                .should()
                .callMethod(RespWriter.class, "error", String.class)
                .check(classes);
    }

    /** Netty 4.2.0 has no {@link Ticker}. */
    @Test
    void onlyLoopClockUsesNettysTicker() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(LoopClock.class)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Ticker.class)
                .check(classes);
    }

    @Test
    void redisIsReachedThroughTheSharedClientAndParsers() throws IOException {
        assertUsesSharedRedisClient();
    }
}
