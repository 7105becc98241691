package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.Routers;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.Locale;
import java.util.Objects;

/** The routers at the nodes of a store's present version. */
record RoutersReport(String name, long version, Routers found) implements Report {

    /** So many routers serve the present version. */
    long current() {
        return found.seen().stream()
                .filter(router -> router.state() == Routers.State.CURRENT)
                .count();
    }

    @Override
    public void print(Terminal terminal) {
        terminal.line(
                Styled.bold(name),
                " is at version " + version + "; " + Wording.plural(found.answered(), "node") + " answered");
        if (found.seen().isEmpty()) {
            terminal.line("No router was seen.");
            return;
        }
        terminal.line();
        Table table = new Table("ROUTER", "HOST", "CONNECTED SINCE", ">NODES", ">VERSION", "STATE");
        for (Routers.Seen router : found.seen()) {
            table.row(
                    router.name(),
                    router.host(),
                    router.since().toString(),
                    Wording.count(router.nodes()),
                    Objects.toString(router.version(), "-"),
                    word(router));
        }
        table.print(terminal);
        terminal.line();
        terminal.line("At version " + version + ": " + current() + " of "
                + Wording.plural(found.seen().size(), "router") + ".");
    }

    @Override
    public void write(Json json) {
        json.number("version", version)
                .number("answered", found.answered())
                .objects(
                        "routers",
                        found.seen(),
                        router -> json.text("name", router.name())
                                .text("host", router.host())
                                .text("since", router.since().toString())
                                .number("nodes", router.nodes())
                                .count("version", router.version())
                                .text("state", word(router)))
                .array("problems", found.problems(), json::text);
    }

    private static String word(Routers.Seen router) {
        return router.state().name().toLowerCase(Locale.ROOT);
    }
}
