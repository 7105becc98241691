package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.change.Review;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code clockwise topology apply}: publishes a topology document as a new version. */
@Command(
        name = "apply",
        description = {
            "Publish a topology document as the next version.",
            "Unless the store is empty, the document must have the next version number, so that it"
                    + " cannot undo a change you have not seen. Both show --save and plan --save set that number;"
                    + " for other documents, use --over. A store that is behind the servers accepts only the routers' latest topology. Keys are not migrated, so a change that would hide keys is stopped: use clockwise move for that."
        },
        footer = {
            "  clockwise topology apply -t zk://zk-1/cache next.yaml",
            "  clockwise topology apply -t zk://zk-1/cache from-git.yaml --over 7"
        })
final class ApplyCommand extends ChangeCommand {

    @Parameters(paramLabel = "FILE", description = "The topology document.")
    private TopologyLocation document = TopologyLocation.UNSET;

    ApplyCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    NamedTopology target(StoredVersions versions) {
        return NamedTopology.read(document);
    }

    @Override
    boolean isDraft() {
        return true;
    }

    @Override
    Review.Consent confirm() {
        return Review.Consent.GIVEN_IN_ADVANCE;
    }

    @Override
    String equivalentMove(StoredVersions versions, NamedTopology target, NodeCredentialOptions credentials) {
        return MoveCommandLine.toDocument(store, credentials, document);
    }
}
