package dev.clockwise.router.internal.backend;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import dev.clockwise.Node;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.cluster.routing.ClusterBackend;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.Dialer;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.hot.NearCache;
import dev.clockwise.router.internal.hot.NearCacheReader;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.pool.ConnectionPool;
import dev.clockwise.router.internal.pool.ConnectionRegistry;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.document.Replication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Command code reaches nodes only through {@link Backend}, and cannot tell which implementation it has. */
@Tag("cpu-bound")
@Tag("long")
class BackendBoundaryTest {
    private static final JavaClasses ROUTER = new ClassFileImporter()
            .importUrl(Router.class.getProtectionDomain().getCodeSource().getLocation());
    private static final JavaClasses COMMAND_CODE =
            ROUTER.that(resideInAnyPackage("..router..command..", "..router..channels.."));

    private static final DescribedPredicate<JavaClass> TRANSPORT =
            belongToAnyOf(NodeConnection.class, ConnectionRegistry.class, ConnectionPool.class, Dialer.class);
    private static final DescribedPredicate<JavaClass> IMPLEMENTATION = resideInAnyPackage(
                    "..router..standalone..", "..router..replication..", "..router..cluster..", "..router..sentinel..")
            .or(assignableTo(Backend.class).and(DescribedPredicate.not(belongToAnyOf(Backend.class))))
            .or(belongToAnyOf(
                    Membership.class,
                    ClusterFeed.class,
                    Replication.class,
                    ReplicationOptions.class,
                    NearCache.class,
                    NearCacheReader.class));

    private static final ArchRule NO_BYPASS =
            noClasses().should().dependOnClassesThat(TRANSPORT).orShould().accessTargetWhere(signatureHas(TRANSPORT));
    private static final ArchRule NO_IMPLEMENTATION = noClasses()
            .should()
            .dependOnClassesThat(IMPLEMENTATION)
            .orShould()
            .accessTargetWhere(signatureHas(IMPLEMENTATION))
            .orShould()
            .accessTargetWhere(DescribedPredicate.describe(
                    "the mode is tested",
                    access -> access.getName().matches("isCluster|replication|storedReplicas|sentinelStatus")));

    /**
     * Matches calls whose signature has the type. ArchUnit sees no dependency if a value is only passed between calls.
     */
    private static DescribedPredicate<JavaAccess<?>> signatureHas(DescribedPredicate<JavaClass> type) {
        return DescribedPredicate.describe(
                "the signature has types that " + type.getDescription(),
                access -> access.getTarget() instanceof CodeUnitAccessTarget target
                        && (type.test(target.getRawReturnType())
                                || target.getRawParameterTypes().stream().anyMatch(type)));
    }

    @Test
    void commandCodeHasNoAccessToNodeConnections() {
        NO_BYPASS.check(COMMAND_CODE);
    }

    @Test
    void commandCodeDependsOnNoImplementation() {
        NO_IMPLEMENTATION.check(COMMAND_CODE);
    }

    @Test
    void commandCodeExposesNoInstanceFields() {
        fields().that()
                .areNotStatic()
                .and()
                .areDeclaredInClassesThat()
                .areTopLevelClasses()
                .should()
                .bePrivate()
                .check(ROUTER.that(resideInAnyPackage("..router..command..")));
    }

    @Test
    void aDirectSendViolatesTheBoundary() {
        assertThat(violates(NO_BYPASS, DirectSend.class)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(classes = {ClusterCheck.class, ReplicationCheck.class, TypeCheck.class})
    void checkingTheBackendTypeViolatesTheBoundary(Class<?> offender) {
        assertThat(violates(NO_IMPLEMENTATION, offender)).isTrue();
    }

    private static boolean violates(ArchRule rule, Class<?> offender) {
        return rule.evaluate(new ClassFileImporter().importClasses(offender)).hasViolation();
    }

    static final class DirectSend {
        void send(ClientSession session, Node node, Call call) {
            session.send(session.connection(node), call);
        }
    }

    static final class ClusterCheck {
        boolean test(RoutingTable table) {
            return table.isCluster();
        }
    }

    static final class ReplicationCheck {
        boolean test(RoutingTable table) {
            return table.membership() != null;
        }
    }

    static final class TypeCheck {
        boolean test(Backend backend) {
            return backend instanceof ClusterBackend;
        }
    }
}
