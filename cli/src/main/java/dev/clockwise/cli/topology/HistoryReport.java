package dev.clockwise.cli.topology;

import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.ReplicationJson;
import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.json.Inline;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The versions in a topology store, oldest first. */
record HistoryReport(List<Step> steps) implements Report {

    /**
     * A version, its predecessor in the history, and the plan between them. {@code previous} and {@code plan} are null
     * for the oldest version.
     */
    record Step(
            HistoryEntry entry,
            @Nullable Revision previous,
            @Nullable ChangePlan plan) {}

    @Override
    public void print(Terminal terminal) {
        for (Step step : steps) {
            printHeader(step.entry(), terminal);
            if (step.previous() != null
                    && step.previous().version() != step.entry().version() - 1) {
                terminal.println("  compared with version " + step.previous().version()
                        + ", because the versions in between are not in the history:");
            }
            if (step.plan() == null) {
                terminal.println("  "
                        + NamedTopology.describeNodes(step.entry().revision().topology())
                        + "; oldest version in the history");
            } else if (step.entry().revision().state() == Revision.State.PLAIN) {
                changes(step, step.plan()).forEach(line -> terminal.println("  " + line));
            }
        }
    }

    private static List<String> changes(Step step, ChangePlan plan) {
        Revision previous = step.previous();
        Revision revision = step.entry().revision();
        List<String> lines = new ArrayList<>(plan.summary());
        if (previous == null) {
            return lines;
        }
        boolean wasMoving = previous.state() != Revision.State.PLAIN;
        List<String> syncChanges =
                revision.completes(previous) ? List.of() : ReplicationStatus.changes(previous, revision);
        if (revision.topology().equals(previous.topology())
                && !revision.completes(previous)
                && (wasMoving || !syncChanges.isEmpty())) {
            lines.clear();
        }
        lines.addAll(syncChanges);
        if (revision.storedReplicas() != previous.storedReplicas()) {
            lines.add(
                    revision.storedReplicas() == 1
                            ? "replication was disabled"
                            : "routers store " + Formatting.copies(revision.storedReplicas()) + " of each key");
        }
        if (!wasMoving) {
            return lines;
        }
        boolean dropsDatabases =
                revision.topology().databases() < previous.topology().databases();
        lines.add(
                0,
                revision.completes(previous)
                        ? "the move cut over: "
                                + (dropsDatabases
                                        ? "the dropped databases were empty"
                                        : "the keys are on their new servers")
                        : "the move was cancelled");
        return lines;
    }

    static void printHeader(HistoryEntry entry, Terminal terminal) {
        Revision revision = entry.revision();
        terminal.println(
                Styled.bold("version " + entry.version()),
                entry.when()
                        .map(when -> "  " + when.truncatedTo(ChronoUnit.SECONDS) + "  " + entry.who())
                        .orElse(""));
        terminal.println("  ", Styled.dim(entry.command()));
        if (revision.state() != Revision.State.PLAIN) {
            terminal.println("  state: " + revision.state().word()
                    + revision.deadline().map(end -> " until " + end).orElse(""));
        }
    }

    private record Document(List<StepJson> versions) {}

    private record StepJson(
            @Inline EntryJson entry,
            long epoch,
            @Nullable String cluster,
            @Nullable Long previous,
            @Nullable Record plan) {
        static StepJson of(Step step) {
            Topology topology = step.entry().revision().topology();
            return new StepJson(
                    EntryJson.of(step.entry()),
                    topology.epoch(),
                    NamedTopology.clusterUri(topology),
                    step.previous() == null ? null : step.previous().version(),
                    step.plan() == null ? null : step.plan().toJson());
        }
    }

    @Override
    public Record toJson() {
        return new Document(steps.stream().map(StepJson::of).toList());
    }

    record EntryJson(
            long version,
            @Nullable Instant when,
            String who,
            String command,
            String state,
            @Nullable Instant deadline,
            @Nullable ReplicationJson replication) {
        static EntryJson of(HistoryEntry entry) {
            Revision revision = entry.revision();
            return new EntryJson(
                    entry.version(),
                    entry.when().orElse(null),
                    entry.who(),
                    entry.command(),
                    revision.state().word(),
                    revision.deadline().orElse(null),
                    ReplicationJson.of(revision));
        }
    }
}
