package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise topology rollback}. */
@Command(
        name = "rollback",
        description = {
            "Publishes the topology of an old version as a new version.",
            "It shows the plan and asks first. Keys stay where they are; clockwise move --reverse takes them back."
        },
        footer = {
            "  clockwise topology rollback -t zk://zk-1/cache 4",
            "  clockwise topology rollback -t zk://zk-1/cache 4 --over 7 --yes"
        })
final class RollbackCommand extends ChangeCommand {

    @Parameters(paramLabel = "VERSION", description = "A version in the history.")
    private long version;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    RollbackCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    NamedTopology wanted(Versions versions) {
        return new NamedTopology("a copy of version " + version, versions.find(version));
    }

    @Override
    boolean isDraft() {
        return false;
    }

    @Override
    boolean consents() {
        // With --json nobody has seen the plan yet.
        if (yes
                || (terminal.typed()
                        && !json
                        && terminal.confirms("Go back to the topology of version " + version + "?"))) {
            return true;
        }
        terminal.warn("not applied: add --yes to accept this plan; " + store + " is unchanged");
        return false;
    }
}
