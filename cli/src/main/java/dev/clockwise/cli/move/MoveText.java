package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.Confirmation;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints the plan, preflight results and outcome of a move as text. */
final class MoveText {

    private static final int MAX_ROWS = 10;

    /** Approximate factor by which busy servers and network latency can slow down the copy. */
    private static final int MAX_SLOWDOWN = 4;

    private static final String RESTORE_DATABASES = "To restore the number of databases: ";

    private final Terminal terminal;

    MoveText(Terminal terminal) {
        this.terminal = terminal;
    }

    void printPlan(ChangePlan plan, Topology before, Topology after) {
        if (plan.changesOwners() || plan.changesCopies()) {
            plan.print(terminal);
        } else {
            plan.printChanges(terminal);
        }
        String warning = before.rule().equals(after.rule()) && before.sharding().equals(after.sharding())
                ? plan.warning()
                : plan.copyWarning();
        if (warning != null) {
            terminal.println(Styled.warning(warning));
        }
        terminal.println();
        for (Node node : after.nodes()) {
            String server = MovingKeys.server(node);
            Optional<String> oldServer = before.node(node.id()).map(MovingKeys::server);
            if (oldServer.isEmpty()) {
                terminal.println(node.id() + " is the server at " + server + ".");
            } else if (!oldServer.get().equals(server)) {
                terminal.println(
                        Styled.bold("All keys of " + node.id() + " move"),
                        " from " + oldServer.get() + " to " + server + ".");
            }
        }
    }

    void printClusterPlan(NamedTopology before, String cluster) {
        terminal.println(
                Styled.bold("All keys move"),
                " from the " + Formatting.plural(before.topology().nodes().size(), "node") + " of " + before.name()
                        + " into " + cluster + ".");
        terminal.println("Clients stay connected to the routers. You can cancel until the cutover.");
        terminal.println(
                Styled.boldWarning("There is no way back after the cutover."),
                " The old servers keep their keys, but receive no more writes.");
        terminal.println(
                "From then on, keys that are used together must share a {tag}, and a failover can lose the latest writes.");
        terminal.println();
    }

    static boolean differOnlyInDatabases(Topology before, Topology after) {
        return before.databases() != after.databases()
                && before.withDatabases(after.databases()).equalsIgnoringEpoch(after);
    }

    void printDroppedDatabases(Topology before, Topology after) {
        if (after.databases() < before.databases()) {
            String reason = ClusterReference.isCluster(after)
                    ? ", because routers use only database 0 of a cluster"
                    : after.replicas() > 1 ? ", because replication supports only database 0" : "";
            terminal.println("The number of databases drops from " + before.databases() + " to " + after.databases()
                    + reason + ". The others must be empty.");
        }
    }

    void printEstimate(Preflight preflight, Throttle throttle, boolean replicated) {
        if (!preflight.hasFinding(PreflightFinding.Level.REFUSED)) {
            Duration minDuration = preflight.copyTime(throttle).plus(preflight.removalTime(throttle));
            Duration maxDuration =
                    minDuration.plus(preflight.copyTime(Throttle.DEFAULT).multipliedBy(MAX_SLOWDOWN - 1));
            terminal.println(
                    Styled.bold("To copy: " + Formatting.plural(preflight.keys(), "key")),
                    preflight.exact() ? " (counted)" : " (estimated)",
                    ", about " + Formatting.bytes(preflight.bytes()) + " of memory. Expect "
                            + Durations.describeRange(minDuration, maxDuration) + ".");
            Preflight.Gain unsharded = preflight.unsharded();
            if (unsharded != null) {
                terminal.println("Unsharded afterwards: " + Formatting.plural(unsharded.keys(), "key") + ", about "
                        + Formatting.bytes(unsharded.bytes()) + ", all on " + Formatting.id(unsharded.node()) + ".");
            }
            if (replicated) {
                printGains(preflight.gains());
            }
            printBigKeys(preflight);
        }
    }

    void printFindings(Preflight preflight) {
        if (preflight.findings().isEmpty()) {
            terminal.println(
                    "Preflight checks passed: versions, memory, eviction, disks, permissions, databases and clients.");
        }
        for (PreflightFinding finding : preflight.findings()) {
            terminal.println(Styled.boldWarning(levelName(finding) + " (" + finding.name() + "): "), finding.text());
        }
        terminal.println();
    }

    /** Explains why a move has not started. Throws for a refusal, whose message ends with {@code advice}. */
    void reportNotMoved(
            Review.Verdict verdict, List<PreflightFinding> findings, Confirmation confirmation, String advice) {
        if (verdict == Review.Verdict.REFUSED) {
            throw new CliException("a preflight check rejected this move ("
                    + findings.get(0).name() + "): see docs/reference/findings.md; nothing was changed" + advice);
        }
        String remedy = verdict == Review.Verdict.NEEDS_FORCE
                ? ": resolve the risks, or add --force to accept them"
                : confirmation.isInteractive() ? "" : ": add --yes to accept this plan";
        terminal.warn("not moved" + remedy + "; nothing was changed");
    }

    static String levelName(PreflightFinding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }

    private void printGains(List<Preflight.Gain> gains) {
        if (gains.isEmpty()) {
            return;
        }
        TextTable table = new TextTable("NODE", ">GAINS KEYS", ">MEMORY");
        gains.stream()
                .sorted(Comparator.comparing(Preflight.Gain::bytes).reversed())
                .limit(MAX_ROWS)
                .forEach(gain -> table.addRow(
                        Formatting.id(gain.node()), Formatting.count(gain.keys()), Formatting.bytes(gain.bytes())));
        terminal.println();
        table.addNote(omittedRowsNote(gains)).print(terminal);
        terminal.println();
    }

    static String omittedRowsNote(List<?> rows) {
        return rows.size() > MAX_ROWS
                ? "and " + Formatting.count(rows.size() - MAX_ROWS) + " more (--json lists all)"
                : "";
    }

    private void printBigKeys(Preflight preflight) {
        List<BigKey> bigKeys = preflight.bigKeys();
        if (!bigKeys.isEmpty()) {
            terminal.println();
            TextTable table = new TextTable("BIG KEY", "TYPE", ">ELEMENTS", ">MEMORY", ">HELD ABOUT");
            bigKeys.stream()
                    .limit(MAX_ROWS)
                    .forEach(bigKey -> table.addRow(
                            bigKey.label(),
                            bigKey.type() + (bigKey.whole() ? ", copied whole" : ""),
                            bigKey.elements() == 0 ? "-" : Formatting.count(bigKey.elements()),
                            Formatting.bytes(bigKey.bytes()),
                            Durations.describe(bigKey.copyTime())));
            table.addNote(omittedRowsNote(bigKeys))
                    .addNote(
                            "Writes to a big key are paused only if it keeps changing, and normally not for hashes, sets and sorted sets; reads continue."
                                    + " The pauses of several such keys add up.")
                    .print(terminal);
            terminal.println();
        }
        if (!preflight.exact()) {
            terminal.println("Sampling can miss big keys: use --all-keys to scan every key.");
        }
    }

    /** Prints the outcome. {@code location} is null if the command line did not specify the topology store. */
    void printOutcome(
            MoveOutcome outcome,
            @Nullable TopologyLocation location,
            NodeCredentialOptions credentials,
            Revision before) {
        Topology after = outcome.revision().topology();
        int oldDatabases = before.topology().databases();
        // The count changes in a step of its own, which neither a cancellation nor --reverse undoes.
        Consumer<String> printDatabasesUndo = label -> {
            if (after.databases() != oldDatabases) {
                terminal.println(label + MoveCommandLine.of(location, credentials, "--databases " + oldDatabases));
            }
        };
        if (outcome.status() == MoveOutcome.Status.FAILED || outcome.status() == MoveOutcome.Status.OVERTAKEN) {
            printDatabasesUndo.accept(RESTORE_DATABASES);
            return;
        }
        boolean moved = outcome.status() == MoveOutcome.Status.MOVED;
        String deleted = "Deleted " + Formatting.plural(outcome.removed(), "leftover key") + ".";
        // An unchanged revision is not the only sign that no move ran, because a failover can raise the version of a
        // replicated topology.
        boolean noMoveAttempted = before.storedReplicas() > 1 && before.next().isEmpty() && outcome.attempts() == 0;
        if (noMoveAttempted || outcome.revision().equals(before)) {
            terminal.println(
                    Styled.bold(moved ? "Nothing to move. " : "No move is in progress. "),
                    "Version " + outcome.revision().version() + " is active. " + deleted);
            return;
        }
        terminal.println();
        if (after.databases() != oldDatabases) {
            terminal.println(
                    Styled.bold("The fleet now has " + Formatting.plural(after.databases(), "database")),
                    " (was " + oldDatabases + ").");
        }
        if (moved && differOnlyInDatabases(before.topology(), after)) {
            terminal.println("No key moved. Version " + outcome.revision().version() + " is active.");
            printDatabasesUndo.accept("To undo: ");
        } else if (moved && outcome.attempts() > 0) {
            int copies = outcome.revision().storedReplicas();
            boolean replicated = copies > 1 || before.storedReplicas() > 1;
            terminal.println(
                    Styled.bold((replicated ? "Copied " : "Moved ") + Formatting.plural(outcome.keys(), "key") + " in "
                            + Durations.describe(outcome.duration()) + "."),
                    " Requests for them were paused for " + Durations.describe(outcome.hold()) + ".",
                    outcome.pause().isZero()
                            ? ""
                            : " Writes to big keys were paused for " + Durations.describe(outcome.pause()) + ".");
            terminal.println("Sent " + Formatting.bytes(outcome.bytes())
                    + (replicated ? "" : ", compared " + Formatting.plural(outcome.compared(), "value")) + ", deleted "
                    + Formatting.plural(outcome.removed(), "leftover key") + ".");
            if (replicated) {
                terminal.println(ReplicationStatus.summary(outcome.revision()));
            }
            terminal.println("The topology is now at epoch "
                    + outcome.revision().topology().epoch() + ", version "
                    + outcome.revision().version() + ".");
            if (ClusterReference.isCluster(outcome.revision().topology())) {
                terminal.println(
                        "The cluster serves all keys. Stop the old servers once you have checked it. Do not flush them: their fences keep outdated routers out.");
            } else if (outcome.problem() == null) {
                terminal.println(undoLabel(before, after)
                        + MoveCommandLine.of(
                                location,
                                credentials,
                                replicated && copies == 1
                                        ? "--reverse --replicas " + before.storedReplicas()
                                        : "--reverse"));
                printDatabasesUndo.accept("and then: ");
            }
        } else {
            terminal.println(Styled.bold("The move was cancelled."), " The old owners serve all keys. " + deleted);
            printDatabasesUndo.accept(RESTORE_DATABASES);
        }
    }

    /** Says so if the reverse move needs a server that was already down before this one. */
    private static String undoLabel(Revision before, Topology after) {
        List<String> dead = before.replication().stream()
                .flatMap(replication -> replication.notInSync().stream())
                .flatMap(member -> before.topology().node(member.id()).stream())
                .filter(node ->
                        after.nodes().stream().noneMatch(other -> Objects.equals(other.address(), node.address())))
                .map(AsyncNodeClient::describe)
                .toList();
        return dead.isEmpty()
                ? "To undo: "
                : "To undo, first start a server for " + Formatting.list(dead, 3) + ", and then run: ";
    }

    /** Prints any problem to standard error, so that it also appears with {@code --json}. */
    void printProblem(MoveOutcome outcome, TopologyLocation location, NodeCredentialOptions credentials) {
        if (outcome.problem() != null
                && outcome.status() == MoveOutcome.Status.MOVED
                && ClusterReference.isCluster(outcome.revision().topology())) {
            terminal.warn(
                    "warning: " + outcome.problem()
                            + "; keep the old servers until you have checked the cluster, and run the same command again to finish");
        } else if (outcome.originalsKept()) {
            terminal.warn("warning: " + outcome.problem());
            LossAdvice.lines(outcome.loss(), location, credentials).forEach(terminal::warn);
        } else if (outcome.problem() != null) {
            String remedy = outcome.needsForce() ? "--cancel --force" : "--cancel";
            switch (outcome.status()) {
                case FAILED, OVERTAKEN -> terminal.printErr("clockwise move: " + outcome.problem());
                case MOVED, CANCELLED ->
                    terminal.warn("warning: " + outcome.problem() + "; to delete the leftover keys, run "
                            + MoveCommandLine.of(location, credentials, remedy));
            }
        }
    }
}
