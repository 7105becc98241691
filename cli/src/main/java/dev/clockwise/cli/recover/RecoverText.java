package dev.clockwise.cli.recover;

import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.RecoveryLoss;
import dev.clockwise.mover.move.RecoveryLoss.StoredKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.KeyShares;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;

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
        TextTable table = new TextTable("NODE", "DATA", "KEYS");
        loss.members()
                .forEach(member -> table.addRow(
                        member.id(), describeData(member, current, loss), describeKeys(keysOf(member, loss))));
        table.print(terminal);
        terminal.println();
        if (!loss.losesData()) {
            terminal.println(
                    Styled.bold("No loss was found"),
                    " in a sample of keys: each has an in-sync copy. Running routers resync these nodes"
                            + " automatically.");
        } else {
            terminal.println(
                    Styled.boldWarning(KeyShares.describe(current.topology(), loss.affected(), loss.unsharded())
                            + " have no in-sync copy"),
                    " (estimated from sample keys):");
            printShare(loss.gone(), "are lost, unless the first of their nodes has loaded them from an older backup");
            printShare(loss.outdated(), "revert to the values that a node had when it fell out of sync");
            printShare(loss.restarted() - loss.tied(), "revert to the data on disk of the node that was in sync last");
            printShare(
                    loss.tied(),
                    "have nodes that failed together, and revert to the data on disk of the first of them in their"
                            + " preference list, even if another node's disk is newer");
            Member source = loss.unshardedSource();
            if (source != null) {
                terminal.println("  the unsharded keys "
                        + (keysOf(source, loss).total() == 0
                                ? "are lost"
                                : (source.missing() == Member.Missing.ALL
                                                ? "are lost, except for any on node "
                                                : "revert to the data of node ")
                                        + Formatting.quoted(source.id())));
            }
            terminal.println("Recovery overwrites the other copies of these keys, and deletes a key if the chosen node"
                    + " lacks it. To keep those copies, back up the servers' data files first.");
            terminal.println("Do not empty or restart any node: each may have the only copy of some keys.");
        }
        if (loss.onlyCopies() > 0) {
            terminal.println(
                    Styled.boldWarning(Formatting.plural(loss.onlyCopies(), "stored key") + " would be lost"),
                    ", because the chosen nodes lack them. That is normal for a cache that evicts, or for snapshots taken during writes. If the snapshots predate a move, restore them with the topology of their time instead: see docs/guides/backup.md#a-whole-fleet.");
        } else if (loss.gone() > 0) {
            terminal.println("If an empty node has a snapshot or an append-only file that it did not load, do not"
                    + " confirm yet: see " + Runbook.ALL_COPIES_LOST + ".");
        }
        if (current.next().isPresent()) {
            terminal.println("Recovery cancels the move in progress.");
        }
        terminal.println();
    }

    private static StoredKeys keysOf(Member member, RecoveryLoss loss) {
        return loss.stored().getOrDefault(member.id(), new StoredKeys(0, 0, 0));
    }

    private static String describeKeys(StoredKeys keys) {
        String unserved = " (" + Formatting.count(keys.inOtherDatabases()) + " outside database 0: kept, not served)";
        return Formatting.count(keys.total()) + (keys.inOtherDatabases() == 0 ? "" : unserved);
    }

    private static String describeData(Member member, Revision current, RecoveryLoss loss) {
        if (member.missing() == Member.Missing.ALL) {
            return keysOf(member, loss).total() == 0
                    ? "none (restarted empty)"
                    : "restarted without its replicated data";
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

    static String describeFailure(MoveOutcome outcome, String recoverCommand) {
        return outcome.problem() + "; run " + recoverCommand + " again";
    }
}
