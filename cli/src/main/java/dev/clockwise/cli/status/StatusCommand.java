package dev.clockwise.cli.status;

import dev.clockwise.cli.load.AdminOption;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise status}: shows the health and nodes of running routers. */
@Command(
        name = "status",
        description = {
            "Show the health of a running fleet and what to do next.",
            "Each router reports its nodes, the share of keys that it can read and write, and why any"
                    + " other keys are unavailable. The advice is based on all routers that are queried, so list"
                    + " every router in --admin."
        },
        footer = {
            "  clockwise status",
            "  clockwise status --watch",
            "  clockwise status --admin https://router-1:7070,https://router-2:7070",
            "",
            "Exit codes: 0 if healthy; 1 if a router reports a problem, has rejected commands, finds keys in unserved"
                    + " databases, sees a stalled or recently failed move, or disagrees with another; 2 if a router"
                    + " could not be queried. See docs/guides/monitoring.md."
        })
public final class StatusCommand implements Callable<Integer> {

    private static final long WATCH_INTERVAL_SECONDS = 2;

    private final Terminal terminal;

    @Mixin
    private AdminOption adminOption = new AdminOption();

    @Option(names = "--watch", description = "Print a report every two seconds, until Ctrl-C.")
    private boolean watch;

    @Option(names = "--json", description = "Print JSON, one report per line.")
    private boolean json;

    private record Output(boolean healthy, List<RouterOutput> routers, List<Advice> advice) {}

    private record RouterOutput(
            String admin, @Nullable String error, @Nullable UnchangedReply status) {}

    /** A response with exactly the fields that the router's release has. */
    private record UnchangedReply(List<Object> clusters) {}

    /** One router's reports, and its response or error for the JSON output. */
    private record RouterStatus(List<FleetReport> clusters, RouterOutput output) {

        int exitCode(List<FleetReport> all) {
            boolean healthy =
                    clusters.stream().allMatch(cluster -> cluster.state(all).equals("healthy"));
            return output.error() != null ? ExitCodes.ERROR : healthy ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
        }
    }

    public StatusCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        // Resolve the URLs once, so that --watch reports a stopped router instead of dropping it.
        List<String> urls = adminOption.urls();
        while (true) {
            List<RouterStatus> routers = urls.stream().map(this::fetchStatus).toList();
            int exitCode = routers.stream()
                    .mapToInt(router -> router.exitCode(reportsOf(routers)))
                    .max()
                    .orElseThrow();
            Runnable print = json
                    ? () -> Json.write(
                            terminal.out(),
                            new Output(
                                    exitCode == ExitCodes.OK,
                                    routers.stream().map(RouterStatus::output).toList(),
                                    adviceFor(routers)))
                    : () -> printText(routers);
            if (!watch) {
                terminal.printIgnoringBrokenPipe(print);
                return exitCode;
            }
            if (!json) {
                terminal.println(Styled.dim("--- " + Instant.now().truncatedTo(ChronoUnit.SECONDS)));
            }
            print.run();
            terminal.out().flush();
            TimeUnit.SECONDS.sleep(WATCH_INTERVAL_SECONDS);
        }
    }

    private RouterStatus fetchStatus(String adminUrl) {
        try {
            return adminOption.get(
                    adminUrl,
                    "/status",
                    body -> new RouterStatus(
                            Json.read(body, FleetStatus.Reply.class).clusters().stream()
                                    .map(status -> new FleetReport(adminUrl, status))
                                    .toList(),
                            new RouterOutput(adminUrl, null, Json.read(body, UnchangedReply.class))));
        } catch (CliException e) {
            terminal.printErr("clockwise status: " + e.getMessage());
            return new RouterStatus(List.of(), new RouterOutput(adminUrl, String.valueOf(e.getMessage()), null));
        }
    }

    private static List<FleetReport> reportsOf(List<RouterStatus> routers) {
        return routers.stream().flatMap(router -> router.clusters().stream()).toList();
    }

    private static List<Advice> adviceFor(List<RouterStatus> routers) {
        return Advice.of(
                reportsOf(routers),
                routers.stream()
                        .map(RouterStatus::output)
                        .filter(router -> router.error() != null)
                        .map(RouterOutput::admin)
                        .toList());
    }

    /** Prints the least healthy fleets first. */
    private void printText(List<RouterStatus> routers) {
        StatusText text = new StatusText(terminal);
        List<FleetReport> all = reportsOf(routers);
        for (String state : List.of("unavailable", "degraded", "warning", "healthy")) {
            all.stream().filter(report -> report.state(all).equals(state)).forEach(report -> text.print(report, all));
        }
        text.printAdvice(adviceFor(routers));
    }
}
