package dev.clockwise.cli.audit;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit.Count;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.topology.text.Wording;

/** Prints an {@link AuditReport} for people. */
final class AuditText {
    private AuditText() {}

    static void print(AuditReport report, Terminal terminal) {
        terminal.line(Styled.bold(report.name()), " (epoch " + report.epoch() + ")");
        terminal.line();
        Table table = new Table("NODE", ">KEYS", "SEEN", ">STRAY", ">ONLY COPY", "FOR EXAMPLE");
        for (Count server : report.servers()) {
            table.row(
                    String.join(" = ", server.ids()),
                    Wording.count(server.seen()),
                    server.problem() != null ? "failed" : server.complete() ? "all" : "part",
                    Wording.count(server.stray()),
                    Wording.count(server.onlyCopies()),
                    Wording.cut(String.join(", ", server.examples()), 48));
        }
        table.print(terminal);
        terminal.line();
        terminal.line(Styled.bold(Wording.plural(report.stray(), "stray key") + " among "
                + Wording.plural(report.seen(), "key") + " (counted)"));
        if (!report.isComplete()) {
            terminal.line("Not all keys were seen: "
                    + (report.problems().isEmpty()
                            ? "raise --budget (was " + Wording.plural(report.budget(), "key") + " on each server)."
                            : Wording.plural(report.problems().size(), "server") + " could not be read."));
        }
        if (report.stray() > 0) {
            terminal.line("A stray key lies where its owner is not. A later change can bring its old value back.");
        }
    }

    static String onlyCopies(AuditReport report) {
        return "warning: " + Wording.plural(report.onlyCopies(), "stray key is", "stray keys are")
                + " the only copy: the owner has no such key, so a removal loses the value for good";
    }

    static void printRemoval(AuditReport report, Removal.Outcome outcome, Terminal terminal) {
        terminal.line(Styled.bold("Removed " + Wording.plural(outcome.removed(), "key") + "."));
        if (outcome.gone() < report.stray()) {
            terminal.line(Wording.plural(report.stray() - outcome.gone(), "stray key stays", "stray keys stay")
                    + ": run the audit again later.");
        }
    }
}
