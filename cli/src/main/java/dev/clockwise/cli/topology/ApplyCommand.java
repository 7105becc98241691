package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code clockwise topology apply}. */
@Command(
        name = "apply",
        description = {
            "Publishes a document as the next version, or as the first of an empty store.",
            "The document must have the next version, so that it undoes no change that you have not seen. Both show --save and plan --save write it so. For any other document use --over. Keys stay on their old nodes. To move them too, use `clockwise move`."
        },
        footer = {
            "  clockwise topology apply -t zk://zk-1/cache next.yaml",
            "  clockwise topology apply -t zk://zk-1/cache from-git.yaml --over 7"
        })
final class ApplyCommand extends ChangeCommand {

    @Parameters(paramLabel = "FILE", description = "The topology document.")
    private TopologyName document = TopologyName.UNSET;

    ApplyCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    NamedTopology wanted(Versions versions) {
        NamedTopology read = NamedTopology.read(document);
        Publisher.requireNoMoveIn(read);
        return read;
    }

    @Override
    boolean isDraft() {
        return true;
    }

    @Override
    boolean consents() {
        return true;
    }
}
