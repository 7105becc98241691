package dev.clockwise.cli.recover;

import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.move.Loss;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;

/** Informs people what a recovery loses, and how it has ended. */
final class RecoverText {

    private final Terminal terminal;

    RecoverText(Terminal terminal) {
        this.terminal = terminal;
    }

    void loss(TopologyName store, Revision present, Loss loss) {
        terminal.line(Styled.bold(store.toString()), " (version " + present.version() + ")");
        terminal.line();
        if (loss.isNothingToDo()) {
            terminal.line(Styled.bold("Nothing to recover. "), SyncState.summary(present));
            return;
        }
        Table table = new Table("NODE", "WHAT IT HAS");
        loss.members().forEach(member -> table.row(member.id(), data(member, present)));
        table.print(terminal);
        terminal.line();
        if (loss.affected() == 0) {
            terminal.line(
                    Styled.bold("No loss was found"),
                    " in a sample of keys: each has an in-sync copy. Running routers refill such nodes themselves.");
        } else {
            terminal.line(
                    Styled.boldWarning(Wording.percent(loss.affected()) + " of the keys have no in-sync copy"),
                    " (counted on a sample):");
            share(loss.gone(), "are gone: all their nodes are empty");
            share(loss.outdated(), "go back to what a node had when it fell out of sync");
            share(
                    loss.restarted(),
                    "go back to the disk of their first node that has one, even if another disk is newer");
            if (loss.restarted() > 0) {
                terminal.line("If one node's disk is older than the others, start that node empty first.");
            }
        }
        if (loss.gone() > 0) {
            terminal.line("If an empty node has a snapshot or an append-only file, start it from that first.");
        }
        if (present.next().isPresent()) {
            terminal.line("A recovery ends the move that is under way.");
        }
        terminal.line();
    }

    private static String data(Member member, Revision present) {
        if (member.missing() == Member.Missing.ALL) {
            return "nothing: it came back empty";
        }
        return member.since() > present.version()
                ? "what it loaded from disk at its restart"
                : "data from before version " + member.since();
    }

    private void share(double share, String fate) {
        if (share > 0) {
            terminal.line("  " + Wording.percent(share) + " " + fate);
        }
    }

    void outcome(Outcome outcome) {
        terminal.line(
                Styled.bold("Recovered."),
                " Copied " + Wording.plural(outcome.keys(), "key") + " (" + Wording.bytes(outcome.bytes())
                        + "). The topology has version " + outcome.revision().version() + " now.");
        terminal.line(SyncState.summary(outcome.revision()));
    }
}
