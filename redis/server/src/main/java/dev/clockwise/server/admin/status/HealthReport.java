package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Health} as {@code /ready} and {@code /status} report it. */
public record HealthReport(
        String state,
        double readableShare,
        double writableShare,
        String method,
        @Nullable Unsharded unsharded,
        List<Problem> problems) {

    /** Shares are written with nine decimal places, which hides floating-point error. */
    private static final double ROUNDING_SCALE = 1e9;

    /** The node of the unsharded keys, and whether they are served. */
    public record Unsharded(String node, boolean readable, boolean writable) {}

    /**
     * A {@link HealthProblem}.
     *
     * @param cause the label of a {@link HealthCause}, possibly of a later release
     * @param node the id of the affected node, if the problem is specific to one
     */
    public record Problem(
            String cause, @Nullable String node, String detail, double unreadableShare, double unwritableShare) {

        static Problem of(HealthProblem problem) {
            return new Problem(
                    problem.cause().label(),
                    problem.node().isNone() ? null : problem.node().id(),
                    problem.detail(),
                    round(problem.unreadable()),
                    round(problem.unwritable()));
        }

        boolean is(HealthCause candidate) {
            return cause.equals(candidate.label());
        }

        /** Returns the cause, which must be one of this release. */
        HealthCause knownCause() {
            return Stream.of(HealthCause.values()).filter(this::is).findFirst().orElseThrow();
        }

        boolean isNodeFault() {
            return node != null && new HealthProblem(knownCause(), Node.of(node), detail).isNodeFault();
        }
    }

    public static HealthReport of(Health health) {
        Health.Unsharded keys = health.unsharded();
        return new HealthReport(
                health.state(),
                health.readableShare(),
                health.writableShare(),
                health.method(),
                keys == null ? null : new Unsharded(keys.node(), keys.readable(), keys.writable()),
                health.problems().stream().map(Problem::of).toList());
    }

    private static double round(double share) {
        return Math.round(share * ROUNDING_SCALE) / ROUNDING_SCALE;
    }

    Stream<Problem> problemsOf(HealthCause cause) {
        return problems.stream().filter(problem -> problem.is(cause));
    }

    boolean has(HealthCause cause) {
        return problemsOf(cause).findAny().isPresent();
    }

    /** Returns a copy that lists only the worst problems. */
    HealthReport limit(int maxProblems) {
        return new HealthReport(
                state,
                readableShare,
                writableShare,
                method,
                unsharded,
                problems.stream().limit(maxProblems).toList());
    }
}
