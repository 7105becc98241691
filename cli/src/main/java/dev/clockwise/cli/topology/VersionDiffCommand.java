package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code clockwise topology diff}. */
@Command(
        name = "diff",
        description = "Prints what changes and moves between two versions.",
        footer = {"  clockwise topology diff -t zk://zk-1/cache 4 7", "", "Exit code 1 where they differ."})
final class VersionDiffCommand extends StoreCommand {

    @Parameters(index = "0", paramLabel = "FROM", description = "A version in the history.")
    private long from;

    @Parameters(index = "1", paramLabel = "TO", description = "Another one, newer or older.")
    private long to;

    VersionDiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Versions versions) {
        Revision before = versions.find(from);
        Revision after = versions.find(to);
        Plan plan = Plan.of(NamedTopology.byVersion(before), NamedTopology.byVersion(after), terminal);
        boolean sameMove = before.state() == after.state() && before.next().equals(after.next());
        print(new VersionDiff(plan, before.state(), after.state(), sameMove));
        boolean sameTopology =
                before.topology().withEpoch(after.topology().epoch()).equals(after.topology());
        return sameMove && sameTopology ? Exit.FINE : Exit.FOUND;
    }

    private record VersionDiff(Plan plan, Revision.State before, Revision.State after, boolean sameMove)
            implements Report {
        @Override
        public void print(Terminal terminal) {
            plan.print(terminal);
            if (!sameMove) {
                terminal.line("The move under way differs: " + before.word() + " → " + after.word());
            }
        }

        @Override
        public void write(Json json) {
            json.text("stateBefore", before.word())
                    .text("stateAfter", after.word())
                    .object("plan", () -> plan.write(json));
        }
    }
}
