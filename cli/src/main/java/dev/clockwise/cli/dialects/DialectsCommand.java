package dev.clockwise.cli.dialects;

import dev.clockwise.cli.options.NearNames;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
        footer = {
            "  clockwise dialects",
            "  clockwise dialects twemproxy-ketama",
            "  clockwise owner --nodes 10.0.0.1:6379,10.0.0.2:6379 --placement redis-cluster-create user:42"
        })
public final class DialectsCommand extends ReportCommand {

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The dialect to show.")
    private @Nullable String name;

    public DialectsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (name == null) {
            print(() -> DialectsText.list(terminal), out -> new DialectsJson(out).all());
        } else {
            Dialect dialect = named(name);
            print(() -> DialectsText.show(dialect, terminal), out -> new DialectsJson(out).dialect(dialect));
        }
        return Exit.FINE;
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
