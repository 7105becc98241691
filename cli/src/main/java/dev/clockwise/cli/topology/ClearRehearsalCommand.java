package dev.clockwise.cli.topology;

import dev.clockwise.Node;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.probe.StoredRehearsal;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code clockwise topology clear-rehearsal}: deletes the records of a fleet with one node. */
@Command(
        name = "clear-rehearsal",
        description =
                "Delete the rehearsal's records of commands that would fail on several nodes, and start a new checked period.",
        footer = {
            "  clockwise topology clear-rehearsal -t fleet/topology.yaml",
            "",
            "Use this after the applications have stopped sending the commands.",
            "See docs/reference/choosing-keys.md#rehearsal."
        })
final class ClearRehearsalCommand extends StoreCommand {
    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    private record Cleared(int deleted, Instant since) implements Report {
        @Override
        public void print(Terminal terminal) {
            terminal.println(
                    "Deleted " + Formatting.plural(deleted, "record") + ". Traffic is checked from " + since + ".");
        }

        @Override
        public Record toJson() {
            return this;
        }
    }

    ClearRehearsalCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(StoredVersions versions) {
        Revision current = versions.source().current();
        Node node = StoredRehearsal.nodeOf(current)
                .orElseThrow(
                        () -> new CliException("only a fleet of one standalone node without replication rehearses, so "
                                + store + " has no records to clear"));
        try (StoredRehearsal rehearsal = new StoredRehearsal(node, credentials::applyTo)) {
            Instant now = Instant.now();
            int records = rehearsal.clear(current.topology(), now);
            print(new Cleared(records, now.truncatedTo(ChronoUnit.SECONDS)));
            return ExitCodes.OK;
        } catch (MoveException e) {
            throw new CliException(e.getMessage() + "; the records were not cleared", e);
        }
    }
}
