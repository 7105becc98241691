package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.document.Revision;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code clockwise topology diff}: compares two stored versions. */
@Command(
        name = "diff",
        description = "Show the changes and key movement between two versions.",
        footer = {"  clockwise topology diff -t zk://zk-1/cache 4 7", "", "Exits with 1 if the versions differ."})
final class VersionDiffCommand extends StoreCommand {

    @Parameters(index = "0", paramLabel = "FROM", description = "The version to compare from.")
    private long from;

    @Parameters(index = "1", paramLabel = "TO", description = "The version to compare to, which may be newer or older.")
    private long to;

    VersionDiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(StoredVersions versions) {
        Revision before = versions.find(from);
        Revision after = versions.find(to);
        ChangePlan plan = ChangePlan.of(NamedTopology.byVersion(before), NamedTopology.byVersion(after), terminal);
        boolean sameMove = before.state() == after.state() && before.next().equals(after.next());
        print(new VersionDiff(plan, before.state(), after.state(), sameMove));
        boolean sameTopology = before.topology().equalsIgnoringEpoch(after.topology());
        return sameMove && sameTopology ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
    }

    private record VersionDiff(ChangePlan plan, Revision.State before, Revision.State after, boolean sameMove)
            implements Report {
        @Override
        public void print(Terminal terminal) {
            plan.print(terminal);
            if (!sameMove) {
                terminal.println("The versions differ in their move state or target topology (state: " + before.word()
                        + " → " + after.word() + ")");
            }
        }

        private record Document(String stateBefore, String stateAfter, Record plan) {}

        @Override
        public Record toJson() {
            return new Document(before.word(), after.word(), plan.toJson());
        }
    }
}
