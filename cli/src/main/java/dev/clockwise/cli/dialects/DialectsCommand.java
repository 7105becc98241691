package dev.clockwise.cli.dialects;

import dev.clockwise.cli.options.NearNames;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise dialects}: by whose rules keys can be placed, and the parameters of each. */
@Command(
        name = "dialects",
        description = {
            "Lists the rules of other systems by which keys can be placed, and where each was"
                    + " proved. A document names one as"
                    + " placement: { dialect: NAME }, a command line as --placement NAME.",
            "With NAME it shows one: its parameters with their values, and the fields that its nodes need."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  clockwise dialects",
            "  clockwise dialects twemproxy-ketama",
            "  clockwise owner --nodes 10.0.0.1:6379,10.0.0.2:6379 --placement redis-cluster-create user:42"
        })
public final class DialectsCommand implements Runnable {

    private final Terminal terminal;

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The dialect to show.")
    private @Nullable String name;

    @Option(names = "--json", description = "One JSON document.")
    private boolean json;

    public DialectsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void run() {
        if (json) {
            DialectsJson.print(name == null ? null : named(name), terminal);
        } else if (name == null) {
            DialectsText.list(terminal);
        } else {
            DialectsText.show(named(name), terminal);
        }
    }

    private static Dialect named(String name) {
        return Dialects.named(name)
                .orElseThrow(() -> new Fault("there is no dialect \"" + name
                        + "\": "
                        + NearNames.remedy(
                                name,
                                Dialects.all().stream().map(Dialect::name).toList(),
                                "name one of those that clockwise dialects lists")));
    }
}
