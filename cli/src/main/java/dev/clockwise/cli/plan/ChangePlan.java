package dev.clockwise.cli.plan;

import dev.clockwise.KeyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.cli.change.TopologyChanges;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.internal.TrialKeys;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The key movement between two topologies. Lets other subcommands reuse the analysis and output of {@code plan}.
 * Immutable.
 */
public final class ChangePlan {

    private final PlanReport report;

    private ChangePlan(PlanReport report) {
        this.report = report;
    }

    /** Computes the plan without contacting any node. */
    public static ChangePlan of(NamedTopology before, NamedTopology after, Terminal terminal) {
        return of(before, after, (movement, version) -> StaleValues.NONE, terminal);
    }

    /** Computes the plan for a move in which the old or the new topology is replicated, without contacting any node. */
    public static ChangePlan ofReplication(NamedTopology before, NamedTopology after, Terminal terminal) {
        CopyChange.ReplicationFactors factors = new CopyChange.ReplicationFactors(
                before.revision().storedReplicas(), after.topology().replicas(), true);
        return of(before, after, factors, (movement, version) -> StaleValues.NONE, terminal);
    }

    /** Computes the plan and checks the target nodes for stale values. */
    public static ChangePlan of(
            NamedTopology before,
            NamedTopology after,
            BiFunction<Movement, Long, StaleValues> staleValueCheck,
            Terminal terminal) {
        return of(
                before,
                after,
                CopyChange.ReplicationFactors.of(before.revision(), after.revision()),
                staleValueCheck,
                terminal);
    }

    private static ChangePlan of(
            NamedTopology before,
            NamedTopology after,
            CopyChange.ReplicationFactors factors,
            BiFunction<Movement, Long, StaleValues> staleValueCheck,
            Terminal terminal) {
        return BusyIndicator.run(terminal, "computing the movement", () -> {
            Movement movement = computeMovement(
                            RecentPlacements.of(before.topology()), RecentPlacements.of(after.topology()))
                    .withRenamed(RenamedNodes.of(before.topology(), after.topology()));
            PlanAnalysis analysis = new PlanAnalysis(movement, null, new TopologyChanges(before, after).report(false));
            return new ChangePlan(analysis.report(
                    before,
                    after,
                    factors,
                    staleValueCheck.apply(movement, before.revision().version())));
        });
    }

    /** Computes the movement analytically if possible, and otherwise from trial keys. */
    static Movement computeMovement(Placement before, Placement after) {
        if (Movement.bestMethod(before, after) != Method.COUNTED) {
            return Movement.of(before, after);
        }
        KeyMovement sample = Movement.counting(before, after);
        TrialKeys.plain()
                .keys()
                .forEach(key -> sample.add(
                        InternalPlacement.of(before).fullySharded().owner(key),
                        InternalPlacement.of(after).fullySharded().owner(key)));
        return sample.movement();
    }

    /** Returns a warning about the change, or null if there is none. */
    public @Nullable String warning() {
        return report.warning();
    }

    /** Returns the warning of a plan, if any, as a risk that {@code --force} accepts. */
    public static List<PreflightFinding> toFindings(@Nullable String warning) {
        return warning == null
                ? List.of()
                : List.of(new PreflightFinding(PreflightFinding.Level.RISK, "plan", warning));
    }

    /** Returns the part of the {@link #warning} that concerns copies, or null if there is none. */
    public @Nullable String copyWarning() {
        return report.copyWarning();
    }

    /** Returns the keys that target nodes already store before they own them; empty if they were not queried. */
    public StaleValues staleValues() {
        return report.staleValues();
    }

    /** Returns a few lines that summarize the changes and the share of keys moved. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>(report.changes().descriptions());
        lines.add(
                report.flows().isEmpty()
                        ? "no " + report.unsharded().keyNoun() + " changed owner"
                        : Formatting.percent(report.moved().share()) + " of "
                                + report.unsharded().keyNoun() + "s changed owner (" + report.method() + ")");
        return lines;
    }

    /** Prints the same text as {@code clockwise plan}. */
    public void print(Terminal terminal) {
        new PlanText(report, terminal).print();
    }

    /** Prints only the differences between the two topologies. */
    public void printChanges(Terminal terminal) {
        new PlanText(report, terminal).printChanges();
    }

    /** Returns whether any key changes owner. */
    public boolean changesOwners() {
        return !report.flows().isEmpty() || report.unsharded().mayChangeOwner();
    }

    /** Returns whether any copy of a key is created or dropped. */
    public boolean changesCopies() {
        return report.changesCopies();
    }

    /** Returns the fields of {@code plan --json}. */
    public Record toJson() {
        return PlanJson.of(report);
    }
}
