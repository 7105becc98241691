package dev.clockwise.cli.plan;

import dev.clockwise.KeyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.TrialKeys;
import dev.clockwise.inspect.OldValues;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The plan between two given topologies, for the verbs that change a store or report its history. Immutable. */
public final class Plan {

    private final PlanReport report;

    private Plan(PlanReport report) {
        this.report = report;
    }

    /** Works the plan out. No node is asked. */
    public static Plan of(NamedTopology before, NamedTopology after, Terminal terminal) {
        return of(before, after, (movement, version) -> OldValues.NONE, terminal);
    }

    /** The plan of a move that begins, changes or ends replication, or keeps it. No node is asked. */
    public static Plan ofReplication(NamedTopology before, NamedTopology after, Terminal terminal) {
        CopyChange.Counts copies = new CopyChange.Counts(
                before.revision().storedReplicas(), after.topology().replicas(), true);
        return of(before, after, copies, (movement, version) -> OldValues.NONE, terminal);
    }

    /** Works the plan out, and asks for old values at the nodes that gain keys. */
    public static Plan of(
            NamedTopology before, NamedTopology after, BiFunction<Movement, Long, OldValues> ask, Terminal terminal) {
        return of(before, after, CopyChange.Counts.of(before.revision(), after.revision()), ask, terminal);
    }

    private static Plan of(
            NamedTopology before,
            NamedTopology after,
            CopyChange.Counts copies,
            BiFunction<Movement, Long, OldValues> ask,
            Terminal terminal) {
        return Phase.of(terminal, "working out the movement", () -> {
            Movement movement = movement(Placement.of(before.topology()), Placement.of(after.topology()));
            PlanAnalysis analysis = new PlanAnalysis(movement, null, new TopologyChanges(before, after).report(false));
            return new Plan(analysis.report(
                    before, after, copies, ask.apply(movement, before.revision().version())));
        });
    }

    private static Movement movement(Placement before, Placement after) {
        if (Movement.bestMethod(before, after) != Method.COUNTED) {
            return Movement.of(before, after);
        }
        KeyMovement sample = Movement.counting(before, after);
        TrialKeys.plain().keys().forEach(sample::add);
        return sample.movement();
    }

    /** Null if the change is harmless. */
    public @Nullable String warning() {
        return report.warning();
    }

    /** Keys that nodes hold before they gain them. */
    public OldValues oldValues() {
        return report.oldValues();
    }

    /** What changes and how much moves, in a few lines. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>(report.changes().sentences());
        lines.add(
                report.flows().isEmpty()
                        ? "no key changed its owner"
                        : Wording.percent(report.moved().share()) + " of keys changed their owner (" + report.method()
                                + ")");
        return lines;
    }

    /** Prints what {@code plan} prints. */
    public void print(Terminal terminal) {
        new PlanText(report, terminal).print();
    }

    /** Prints only what differs between the two topologies. */
    public void printChanges(Terminal terminal) {
        new PlanText(report, terminal).changes();
    }

    /** Whether any key gets another node. */
    public boolean changesOwners() {
        return !report.flows().isEmpty();
    }

    /** Whether a copy is created or dropped. */
    public boolean changesCopies() {
        return report.changesCopies();
    }

    /** Writes the fields of {@code plan --json} into the object that is open. */
    public void write(Json json) {
        new PlanJson(report, json).body();
    }
}
