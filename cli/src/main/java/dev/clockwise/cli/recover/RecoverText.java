package dev.clockwise.cli.recover;

import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.RecoveryLoss;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Formatting;

/** Prints the expected data loss and the outcome of a recovery as text. */
final class RecoverText {

    private final Terminal terminal;

    RecoverText(Terminal terminal) {
        this.terminal = terminal;
    }

    void printLoss(TopologyLocation store, Revision current, RecoveryLoss loss) {
        terminal.println(Styled.bold(store.toString()), " (version " + current.version() + ")");
        terminal.println();
        if (loss.isFullyInSync()) {
            terminal.println(Styled.bold("Nothing to recover. "), ReplicationStatus.summary(current));
            return;
        }
        TextTable table = new TextTable("NODE", "DATA");
        loss.members().forEach(member -> table.addRow(member.id(), describeData(member, current)));
        table.print(terminal);
        terminal.println();
        if (loss.affected() == 0) {
            terminal.println(
                    Styled.bold("No loss was found"),
                    " in a sample of keys: each has an in-sync copy. Running routers resync these nodes"
                            + " automatically.");
        } else {
            terminal.println(
                    Styled.boldWarning(KeyShares.describe(current.topology(), loss.affected(), loss.unsharded())
                            + " have no in-sync copy"),
                    " (estimated from sample keys):");
            printShare(loss.gone(), "are lost: all their nodes are empty");
            printShare(loss.outdated(), "revert to the values that a node had when it fell out of sync");
            printShare(loss.restarted() - loss.tied(), "revert to the data on disk of the node that was in sync last");
            printShare(
                    loss.tied(),
                    "have nodes that failed together, and revert to the data on disk of the first of them in their"
                            + " preference list, even if another node's disk is newer");
            terminal.println("Recovery overwrites the other copies of these keys, and deletes a key if the chosen node"
                    + " lacks it. To keep those copies, back up the servers' data files first.");
            terminal.println("Do not empty or restart any node: each may have the only copy of some keys.");
        }
        if (loss.gone() > 0) {
            terminal.println("If an empty node has a snapshot or an append-only file that it did not load, do not"
                    + " confirm yet: see docs/guides/failures.md#all-copies-of-some-keys-are-lost.");
        }
        if (current.next().isPresent()) {
            terminal.println("Recovery cancels the move in progress.");
        }
        terminal.println();
    }

    private static String describeData(Member member, Revision current) {
        if (member.missing() == Member.Missing.ALL) {
            return "none of the affected keys (restarted empty)";
        }
        return member.since() > current.version()
                ? "data loaded from disk at restart"
                : "data from before version " + member.since();
    }

    private void printShare(double share, String consequence) {
        if (share > 0) {
            terminal.println("  " + Formatting.percent(share) + " " + consequence);
        }
    }

    void printOutcome(MoveOutcome outcome) {
        terminal.println(
                Styled.bold("Recovered."),
                " Copied " + Formatting.plural(outcome.keys(), "key") + " (" + Formatting.bytes(outcome.bytes())
                        + "). The topology is now at version "
                        + outcome.revision().version() + ".");
        terminal.println(ReplicationStatus.summary(outcome.revision()));
    }
}
