package dev.clockwise.cli.plan;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.mover.change.ServerAccess;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code --ask} option, which limits the servers that a plan or a publish contacts. */
public final class AskOption {
    @Option(
            names = "--ask",
            paramLabel = "NODES",
            defaultValue = "${CLOCKWISE_ASK:-all}",
            description =
                    "Which Redis nodes to check for keys that the change would hide or expose, for a newer topology, for routers of another release, and for support of new databases: all, loopback or"
                            + " none (default: the CLOCKWISE_ASK environment variable, or all).")
    private String scope = "all";

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    /** Returns the command's credentials for the nodes. */
    public NodeCredentialOptions credentials() {
        return credentials;
    }

    /** Scans the nodes that gain keys for stale values, skipping the nodes that {@code --ask} excludes. */
    public StaleValues findStaleValues(Movement movement, long version) {
        ServerAccess access = access();
        List<Node> targets = movement.targets().stream()
                .filter(node -> node.address() != null && access.allows(node))
                .toList();
        List<Node> listening = ServerAccess.findListening(targets, ServerAccess.SHORT_PROBE_TIMEOUT);
        StaleValues staleValues = listening.isEmpty()
                ? StaleValues.NONE
                : StaleValues.scan(listening, movement.before(), movement.after(), version, credentials::applyTo);
        return new StaleValues(
                staleValues.found(),
                targets.stream()
                        .filter(node -> !listening.contains(node)
                                || staleValues.unchecked().contains(node.id()))
                        .map(Node::id)
                        .sorted(Node.ID_ORDER)
                        .toList());
    }

    /** Returns which servers the command may contact. */
    public ServerAccess access() {
        if (!List.of("all", "loopback", "none").contains(scope)) {
            throw new CliException(
                    "--ask must be all, loopback or none (was " + Formatting.quoted(scope) + "); nothing was written");
        }
        return new ServerAccess(ServerAccess.Scope.valueOf(scope.toUpperCase(Locale.ROOT)), credentials::applyTo);
    }

    /** Prints the results to standard error. */
    public static void report(StaleValues staleValues, boolean applied, Terminal terminal) {
        staleValues.found().forEach(finding -> terminal.warn("warning: " + finding.describe()));
        if (!staleValues.found().isEmpty()) {
            terminal.printErr(
                    applied
                            ? "note: the change has been applied, so these stale values are being served:"
                                    + " see docs/reference/moves.md#stray-keys"
                            : "note: if the current owners have lost these keys, do not delete the values,"
                                    + " because they are the only copies. Otherwise, run clockwise audit --remove"
                                    + " before the change, and empty any server that you add (docs/reference/moves.md#stray-keys)");
        }
        if (!staleValues.unchecked().isEmpty()) {
            terminal.printErr(
                    "note: could not check " + Formatting.list(staleValues.unchecked(), 3) + " for stale values");
        }
    }
}
