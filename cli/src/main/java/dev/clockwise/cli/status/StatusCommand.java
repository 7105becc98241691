package dev.clockwise.cli.status;

import static dev.clockwise.cli.load.JsonFields.items;
import static dev.clockwise.cli.load.JsonFields.object;
import static dev.clockwise.cli.load.JsonFields.text;

import dev.clockwise.cli.load.AdminOption;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise status}: the health and the nodes of running routers. */
@Command(
        name = "status",
        description = {
            "Shows the health of a running fleet, its nodes, and the next command to run.",
            "Each router reports the share of the keys that it can read and write, and the cause of the rest."
        },
        footer = {
            "  clockwise status",
            "  clockwise status --watch",
            "  clockwise status --admin https://router-1:7070,https://router-2:7070",
            "",
            "Exit code 0 if all is healthy; 1 if a router reports a problem; 2 if a router could not be asked. See docs/health.md."
        })
public final class StatusCommand implements Callable<Integer> {

    private static final long WATCH_INTERVAL_SECONDS = 2;

    private final Terminal terminal;

    @Mixin
    private AdminOption admins = new AdminOption();

    @Option(names = "--watch", description = "Print a report every two seconds, until Ctrl-C.")
    private boolean watch;

    @Option(names = "--json", description = "Print JSON, one report a line.")
    private boolean json;

    /** The answer of one router, parsed and as JSON, or the reason why there is none. */
    private record RouterStatus(
            String admin,
            List<Mapping> clusters,
            String body,
            @Nullable String error) {

        int exitCode() {
            boolean healthy =
                    clusters.stream().allMatch(cluster -> stateOf(cluster).equals("healthy"));
            return error != null ? Exit.FAULT : healthy ? Exit.FINE : Exit.FOUND;
        }
    }

    public StatusCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        // A watched router that stops must be reported, not dropped.
        List<String> urls = admins.urls();
        while (true) {
            List<RouterStatus> routers = urls.stream().map(this::ask).toList();
            int exitCode =
                    routers.stream().mapToInt(RouterStatus::exitCode).max().orElseThrow();
            Runnable print = json
                    ? () -> Json.write(terminal.out(), out -> write(routers, exitCode, out))
                    : () -> printText(routers);
            if (!watch) {
                terminal.printEvenUnread(print);
                return exitCode;
            }
            if (!json) {
                terminal.line(Styled.dim("--- " + Instant.now().truncatedTo(ChronoUnit.SECONDS)));
            }
            print.run();
            terminal.out().flush();
            TimeUnit.SECONDS.sleep(WATCH_INTERVAL_SECONDS);
        }
    }

    private RouterStatus ask(String admin) {
        try {
            return admins.get(
                    admin,
                    "/status",
                    (answer, body) -> new RouterStatus(admin, items(answer, "clusters"), body.strip(), null));
        } catch (Fault e) {
            terminal.report("clockwise status: " + e.getMessage());
            return new RouterStatus(admin, List.of(), "null", String.valueOf(e.getMessage()));
        }
    }

    private static String stateOf(Mapping cluster) {
        return text(object(cluster, "health"), "state");
    }

    /** Prints the worst cluster first. */
    private void printText(List<RouterStatus> routers) {
        StatusText text = new StatusText(terminal);
        for (String state : List.of("unavailable", "degraded", "healthy")) {
            routers.forEach(router -> router.clusters().stream()
                    .filter(cluster -> stateOf(cluster).equals(state))
                    .forEach(cluster -> text.print(router.admin(), cluster)));
        }
    }

    private static void write(List<RouterStatus> routers, int exitCode, Json out) {
        out.flag("healthy", exitCode == Exit.FINE)
                .objects(
                        "routers",
                        routers,
                        router -> out.text("admin", router.admin())
                                .text("error", router.error())
                                .raw("status", router.body()));
    }
}
