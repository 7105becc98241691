package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Versions of a store, oldest first. */
record HistoryReport(List<Step> steps) implements Report {

    /** A version, the one that the history has before it, and the plan between them. The oldest has neither. */
    record Step(
            HistoryEntry entry,
            @Nullable Revision previous,
            @Nullable Plan plan) {}

    @Override
    public void print(Terminal terminal) {
        for (Step step : steps) {
            printHead(step.entry(), terminal);
            if (step.previous() != null
                    && step.previous().version() != step.entry().version() - 1) {
                terminal.line("  compared with version " + step.previous().version()
                        + ", as the history has none between them:");
            }
            if (step.plan() == null) {
                terminal.line("  "
                        + Wording.plural(
                                step.entry().revision().topology().nodes().size(), "node")
                        + "; the history begins here");
            } else if (step.entry().revision().state() == Revision.State.PLAIN) {
                changes(step, step.plan()).forEach(line -> terminal.line("  " + line));
            }
        }
    }

    private static List<String> changes(Step step, Plan plan) {
        Revision previous = step.previous();
        Revision revision = step.entry().revision();
        List<String> lines = new ArrayList<>(plan.summary());
        if (previous == null) {
            return lines;
        }
        boolean moving = previous.state() != Revision.State.PLAIN;
        List<String> states = revision.completes(previous) ? List.of() : SyncState.changes(previous, revision);
        if (revision.topology().equals(previous.topology())
                && !revision.completes(previous)
                && (moving || !states.isEmpty())) {
            lines.clear();
        }
        lines.addAll(states);
        if (revision.storedReplicas() != previous.storedReplicas()) {
            lines.add(
                    revision.storedReplicas() == 1
                            ? "replication has ended"
                            : "routers store " + Wording.copies(revision.storedReplicas()) + " of each key");
        }
        if (!moving) {
            return lines;
        }
        lines.add(
                0,
                revision.completes(previous)
                        ? "the move has switched: the keys are at their new servers"
                        : "the move was cancelled");
        return lines;
    }

    static void printHead(HistoryEntry entry, Terminal terminal) {
        Revision revision = entry.revision();
        terminal.line(
                Styled.bold("version " + entry.version()),
                entry.when()
                        .map(when -> "  " + when.truncatedTo(ChronoUnit.SECONDS) + "  " + entry.who())
                        .orElse(""));
        terminal.line("  ", Styled.dim(entry.command()));
        if (revision.state() != Revision.State.PLAIN) {
            terminal.line("  state: " + revision.state().word()
                    + revision.deadline().map(end -> " until " + end).orElse(""));
        }
    }

    @Override
    public void write(Json json) {
        json.objects("versions", steps, step -> {
            writeHead(step.entry(), json);
            json.number("epoch", step.entry().revision().topology().epoch())
                    .count(
                            "previous",
                            step.previous() == null ? null : step.previous().version());
            json.objectOrNull("plan", step.plan(), plan -> plan.write(json));
        });
    }

    static void writeHead(HistoryEntry entry, Json json) {
        json.number("version", entry.version())
                .text("when", entry.when().map(Instant::toString).orElse(null))
                .text("who", entry.who())
                .text("command", entry.command())
                .text("state", entry.revision().state().word())
                .text(
                        "deadline",
                        entry.revision().deadline().map(Instant::toString).orElse(null));
        SyncState.write(entry.revision(), json);
    }
}
