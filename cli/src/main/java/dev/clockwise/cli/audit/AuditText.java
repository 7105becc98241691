package dev.clockwise.cli.audit;

import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit.Count;
import dev.clockwise.mover.audit.Divergence;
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
                    seen(report, server),
                    Wording.count(server.stray()),
                    Wording.count(server.onlyCopies()),
                    Wording.cut(String.join(", ", server.examples()), 48));
        }
        table.print(terminal);
        terminal.line();
        terminal.line(Styled.bold(Wording.plural(report.stray(), "stray key") + " among "
                + Wording.plural(report.seen(), "key") + " (counted)"));
        if (report.exceedsBudget()) {
            terminal.line("Not all keys were seen: "
                    + (report.problems().isEmpty()
                            ? "raise --budget (was " + Wording.plural(report.budget(), "key") + " on each server)."
                            : Wording.plural(report.problems().size(), "server") + " could not be read."));
        }
        if (report.stray() > 0) {
            terminal.line((report.isReplicated()
                            ? "A stray key lies on a node that is none of its holders."
                            : "A stray key lies where its owner is not.")
                    + " A later change can bring its old value back.");
        }
        if (report.isReplicated()) {
            printCopies(report, terminal);
        }
    }

    private static String seen(AuditReport report, Count server) {
        if (report.isOutOfSync(server)) {
            return "none";
        }
        return server.problem() != null ? "failed" : server.complete() ? "all" : "part";
    }

    private static void printCopies(AuditReport report, Terminal terminal) {
        Divergence copies = report.copies();
        terminal.line(Styled.bold(Wording.plural(copies.differing(), "key differs", "keys differ")
                + " between in-sync copies, among " + Wording.count(copies.compared()) + " compared"));
        copies.examples().forEach(example -> terminal.line("  " + example));
        if (copies.unconfirmed() > 0) {
            terminal.line(
                    Wording.count(copies.unconfirmed()) + " more may differ: run the audit again after a repair.");
        }
        report.notInSync()
                .forEach(member -> terminal.line(
                        Styled.warning("Not compared: " + member.id() + " is " + SyncState.of(member) + ".")));
        report.unavailable().ifPresent(keys -> terminal.line(Styled.warning("Not compared: " + keys.problem() + ".")));
    }

    static String missingAtPrimary(Divergence copies) {
        return "warning: " + Wording.plural(copies.missingAtPrimary(), "key exists", "keys exist")
                + " only at replicas, so a repair deletes the value for good";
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
