package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routers connected to the nodes of the current topology. */
record RoutersReport(String name, long version, ConnectedRouters routers) implements Report {

    /** Returns the number of routers that serve the current version. */
    long upToDateCount() {
        return routers.entries().stream()
                .filter(router -> router.state() == ConnectedRouters.State.CURRENT)
                .count();
    }

    @Override
    public void print(Terminal terminal) {
        terminal.println(
                Styled.bold(name),
                " is at version " + version + "; " + Formatting.plural(routers.respondingNodes(), "node")
                        + " responded");
        if (routers.entries().isEmpty()) {
            terminal.println("No routers found.");
            return;
        }
        terminal.println();
        TextTable table = new TextTable("ROUTER", "HOST", "CONNECTED SINCE", ">NODES", ">VERSION", "STATE");
        for (ConnectedRouters.RouterEntry router : routers.entries()) {
            table.addRow(
                    router.name(),
                    router.host(),
                    router.connectedSince().toString(),
                    Formatting.count(router.connectedNodes()),
                    Objects.toString(router.version(), "-"),
                    stateName(router));
        }
        table.print(terminal);
        terminal.println();
        terminal.println("At version " + version + ": " + upToDateCount() + " of "
                + Formatting.plural(routers.entries().size(), "router") + ".");
    }

    private record Document(long version, int answered, List<RouterJson> routers, List<String> problems) {}

    private record RouterJson(
            String name,
            String host,
            Instant since,
            int nodes,
            @Nullable Long version,
            String state) {}

    @Override
    public Record toJson() {
        List<RouterJson> entries = routers.entries().stream()
                .map(router -> new RouterJson(
                        router.name(),
                        router.host(),
                        router.connectedSince(),
                        router.connectedNodes(),
                        router.version(),
                        stateName(router)))
                .toList();
        return new Document(version, routers.respondingNodes(), entries, routers.problems());
    }

    private static String stateName(ConnectedRouters.RouterEntry router) {
        return router.state().name().toLowerCase(Locale.ROOT);
    }
}
