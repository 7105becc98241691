package dev.clockwise.router.health;

import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The share of the key space that one router can serve, and why the remainder is unavailable. Immutable.
 *
 * @param method how the shares were computed: {@code exact}, {@code expected}, or {@code counted} on sample keys
 * @param problems the problems, worst first; each unavailable key is attributed to exactly one
 * @param unsharded the state of the unsharded keys, which the shares do not describe; null if all keys are sharded
 */
public record Health(
        String method,
        List<HealthProblem> problems,
        @Nullable Unsharded unsharded) {

    /** The id of the unsharded node, and whether its unsharded keys are served. */
    public record Unsharded(String node, boolean readable, boolean writable) {}

    /**
     * Scale for rounding shares to nine decimal places. Rounding removes floating-point error, so that the readable
     * share is exactly 0 if all keys are unavailable.
     */
    private static final double ROUNDING_SCALE = 1e9;

    /** Creates a health report from a copy of the problems. */
    public Health {
        problems = List.copyOf(problems);
    }

    /** Returns the share of the key space that can be read, from 0 to 1. */
    public double readableShare() {
        return round(
                1 - problems.stream().mapToDouble(HealthProblem::unreadable).sum());
    }

    /** Returns the share of the key space that can be written, from 0 to 1. */
    public double writableShare() {
        return round(
                1 - problems.stream().mapToDouble(HealthProblem::unwritable).sum());
    }

    /** Returns the problems with this cause. */
    public List<HealthProblem> problems(HealthCause cause) {
        return problems.stream().filter(problem -> problem.cause() == cause).toList();
    }

    /** Sums the given share over all problems with this cause. */
    public double share(HealthCause cause, ToDoubleFunction<HealthProblem> share) {
        return round(problems(cause).stream().mapToDouble(share).sum());
    }

    /** Returns the share of the keys of a replicated topology that have no reachable in-sync copy. */
    public double shareWithoutInSyncCopy() {
        return share(HealthCause.NO_IN_SYNC_COPY, HealthProblem::unreadable);
    }

    /** Returns {@code healthy}, {@code degraded}, or {@code unavailable} if no key can be read. */
    public String state() {
        return problems.isEmpty() ? "healthy" : readableShare() > 0 ? "degraded" : "unavailable";
    }

    private static double round(double share) {
        return Math.round(share * ROUNDING_SCALE) / ROUNDING_SCALE;
    }
}
