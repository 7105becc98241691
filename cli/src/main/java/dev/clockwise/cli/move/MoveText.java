package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Informs people what a move will do, and how it has ended. */
final class MoveText {

    private static final int LISTED = 10;

    /** Busy servers and a real network make a copy up to about so many times slower. */
    private static final int SLOWER = 4;

    private final Terminal terminal;

    MoveText(Terminal terminal) {
        this.terminal = terminal;
    }

    void plan(Plan plan, Topology before, Topology after) {
        if (plan.changesOwners() || plan.changesCopies()) {
            plan.print(terminal);
        } else {
            plan.printChanges(terminal);
        }
        String warning = plan.warning();
        if (warning != null && before.rule().equals(after.rule())) {
            terminal.line(Styled.warning(warning));
        }
        terminal.line();
        for (Node node : after.nodes()) {
            String server = MovingKeys.server(node);
            Optional<String> old = before.node(node.id()).map(MovingKeys::server);
            if (old.isEmpty()) {
                terminal.line(node.id() + " is the server at " + server + ".");
            } else if (!old.get().equals(server)) {
                terminal.line(
                        Styled.bold("All keys of " + node.id() + " move"),
                        " from " + old.get() + " to " + server + ".");
            }
        }
    }

    void preflight(Preflight preflight, Throttle throttle, boolean replicated) {
        if (!preflight.has(Finding.Level.REFUSED)) {
            Duration soonest = preflight.copyTime(throttle).plus(preflight.removalTime(throttle));
            Duration latest = soonest.plus(preflight.copyTime(Throttle.DEFAULT).multipliedBy(SLOWER - 1));
            terminal.line(
                    Styled.bold("To copy: " + Wording.plural(preflight.keys(), "key")),
                    preflight.sawAll() ? " (counted)" : " (estimated)",
                    ", about " + Wording.bytes(preflight.bytes()) + " of memory. Expect " + range(soonest, latest)
                            + ".");
            if (replicated) {
                gains(preflight.gains());
            }
            bigKeys(preflight);
        }
        if (preflight.findings().isEmpty()) {
            terminal.line("No finding on versions, memory, eviction, disks, rights, databases or clients.");
        }
        for (Finding finding : preflight.findings()) {
            terminal.line(Styled.boldWarning(level(finding) + " (" + finding.name() + "): "), finding.text());
        }
        terminal.line();
    }

    /** The line for a plan that was not accepted. {@code asked} tells whether a person could answer. */
    static String notMoved(boolean risky, boolean asked) {
        String remedy = risky
                ? ": remove each risk, or add --force to accept it"
                : asked ? "" : ": add --yes to accept this plan";
        return "not moved" + remedy + "; nothing was changed";
    }

    static String level(Finding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }

    private void gains(List<Preflight.Gain> gains) {
        if (gains.isEmpty()) {
            return;
        }
        Table table = new Table("NODE", ">GAINS KEYS", ">MEMORY");
        gains.stream()
                .sorted(Comparator.comparing(Preflight.Gain::bytes).reversed())
                .limit(LISTED)
                .forEach(gain ->
                        table.row(Wording.id(gain.node()), Wording.count(gain.keys()), Wording.bytes(gain.bytes())));
        terminal.line();
        table.note(more(gains)).print(terminal);
        terminal.line();
    }

    static String more(List<?> all) {
        return all.size() > LISTED ? "and " + Wording.count(all.size() - LISTED) + " more (--json lists all)" : "";
    }

    private void bigKeys(Preflight preflight) {
        List<BigKey> all = preflight.bigKeys();
        if (!all.isEmpty()) {
            terminal.line();
            Table table = new Table("BIG KEY", "TYPE", ">ELEMENTS", ">MEMORY", ">HELD ABOUT");
            all.stream()
                    .limit(LISTED)
                    .forEach(big -> table.row(
                            big.name(),
                            big.type() + (big.whole() ? ", copied whole" : ""),
                            big.elements() == 0 ? "-" : Wording.count(big.elements()),
                            Wording.bytes(big.bytes()),
                            time(big.copyTime())));
            table.note(more(all))
                    .note(
                            "Only a big key that keeps changing is held, and only its writes wait. The times of such keys add up.")
                    .print(terminal);
            terminal.line();
        }
        if (!preflight.sawAll()) {
            terminal.line("A sample can miss a big key: --all-keys looks at every key.");
        }
    }

    /** {@code origin} is null if the command line has not named it. */
    void outcome(Outcome outcome, @Nullable TopologyName origin, Revision before) {
        if (outcome.end() == Outcome.End.FAILED || outcome.end() == Outcome.End.OVERTAKEN) {
            return;
        }
        boolean moved = outcome.end() == Outcome.End.MOVED;
        String deleted = "Deleted " + Wording.plural(outcome.removed(), "leftover key") + ".";
        // A failover may have raised the version meanwhile.
        boolean idle = before.storedReplicas() > 1 && before.next().isEmpty() && outcome.attempts() == 0;
        if (idle || outcome.revision().equals(before)) {
            terminal.line(
                    Styled.bold(moved ? "Nothing to move. " : "No move is under way. "),
                    "The nodes of version " + outcome.revision().version() + " serve. " + deleted);
            return;
        }
        terminal.line();
        if (moved && outcome.attempts() > 0) {
            int copies = outcome.revision().storedReplicas();
            boolean replicated = copies > 1 || before.storedReplicas() > 1;
            terminal.line(
                    Styled.bold((replicated ? "Copied " : "Moved ") + Wording.plural(outcome.keys(), "key") + " in "
                            + time(outcome.took()) + "."),
                    " Their commands were held for " + time(outcome.hold()) + ".",
                    outcome.pause().isZero() ? "" : " Writes of big keys waited " + time(outcome.pause()) + ".");
            terminal.line("Sent " + Wording.bytes(outcome.bytes())
                    + (replicated ? "" : ", compared " + Wording.plural(outcome.compared(), "value")) + ", deleted "
                    + Wording.plural(outcome.removed(), "leftover key") + ".");
            if (replicated) {
                terminal.line(SyncState.summary(outcome.revision()));
            }
            terminal.line(
                    "The topology has epoch " + outcome.revision().topology().epoch() + " now, and version "
                            + outcome.revision().version() + ".");
            if (outcome.problem() == null) {
                terminal.line("To go back: "
                        + command(
                                origin,
                                replicated && copies == 1
                                        ? "--reverse --replicas " + before.storedReplicas()
                                        : "--reverse"));
            }
        } else {
            terminal.line(Styled.bold("The move is cancelled."), " The old owners serve all keys. " + deleted);
        }
    }

    /** On standard error, so it is reported beside JSON too. */
    void problem(Outcome outcome, TopologyName origin) {
        if (outcome.originalsKept()) {
            terminal.warn("warning: " + outcome.problem());
            terminal.warn("Delete nothing yet. Follow \"A new server has lost its keys\" in docs/failures.md.");
        } else if (outcome.problem() != null) {
            String remedy = outcome.problem().endsWith("--force") ? "--cancel --force" : "--cancel";
            switch (outcome.end()) {
                case FAILED, OVERTAKEN -> terminal.report("clockwise move: " + outcome.problem());
                case MOVED, CANCELLED ->
                    terminal.warn("warning: " + outcome.problem() + "; to delete them, run " + command(origin, remedy));
            }
        }
    }

    static String command(@Nullable TopologyName origin, String option) {
        return "clockwise move " + (origin == null ? "" : "-t " + Wording.shell(origin.toString()) + " ") + option;
    }

    /** {@code 12 ms}, {@code 2.5 s}, {@code 4 min}. */
    static String time(Duration time) {
        long millis = time.plusNanos(999_999).toMillis();
        return millis < 1000
                ? millis + " ms"
                : millis < 120_000 ? String.format(Locale.ROOT, "%.1f s", millis / 1e3) : roughly(time);
    }

    /** {@code 3 s to 12 s}. */
    static String range(Duration soonest, Duration latest) {
        return roughly(soonest).equals(roughly(latest))
                ? "about " + roughly(latest)
                : roughly(soonest) + " to " + roughly(latest);
    }

    private static String roughly(Duration time) {
        return time.toMinutes() < 2
                ? (time.toSeconds() + 1) + " s"
                : Wording.count(time.plusSeconds(30).toMinutes()) + " min";
    }
}
