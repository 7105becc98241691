package dev.clockwise.cli.dialects;

import dev.clockwise.cli.options.NameSuggestions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code clockwise dialects}: lists the supported dialects (placement rules of other systems) and their parameters. */
@Command(
        name = "dialects",
        description = {
            "List the supported placement rules of other systems.",
            "Each rule, or dialect, is listed with how it was verified. With NAME, shows that dialect's"
                    + " parameters and node fields. To use a dialect, write placement: { dialect: NAME } in a"
                    + " topology document or pass --placement NAME."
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
            print(() -> DialectsText.printAll(terminal), DialectsJson::all);
        } else {
            Dialect dialect = requireDialect(name);
            print(() -> DialectsText.printDetails(dialect, terminal), () -> DialectsJson.DialectJson.of(dialect));
        }
        return ExitCodes.OK;
    }

    private static Dialect requireDialect(String name) {
        return Dialects.named(name)
                .orElseThrow(() -> new CliException("unknown dialect \"" + name + "\": "
                        + NameSuggestions.suggest(
                                name,
                                Dialects.all().stream().map(Dialect::name).toList(),
                                "run clockwise dialects for a list")));
    }
}
