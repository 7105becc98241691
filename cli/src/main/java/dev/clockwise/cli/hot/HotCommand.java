package dev.clockwise.cli.hot;

import dev.clockwise.cli.load.AdminOption;
import dev.clockwise.cli.load.HotReport;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.status.RouterLoad;
import dev.clockwise.server.json.Json;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise hot}: shows the most accessed keys on running routers. */
@Command(
        name = "hot",
        description = {
            "Show the busiest keys on running routers and suggest remedies.",
            "A router considers a key hot at 1,000 commands per second, or at 100 per second if that is"
                    + " at least 10 percent of its load. Rates from several routers are summed. ASKED/S is the"
                    + " rate of client commands for a node's keys, and SENT/S is the rate that reaches the node."
        },
        footer = {
            "  clockwise hot",
            "  clockwise hot --watch",
            "  clockwise hot --admin https://router-1:7070,https://router-2:7070",
            "",
            "Exits with 1 if a key is hot, and with 2 if a router could not be queried."
        })
public final class HotCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private AdminOption adminOption = new AdminOption();

    @Option(names = "--watch", description = "Print a report every two seconds, until Ctrl-C.")
    private boolean watch;

    @Option(names = "--json", description = "Print JSON, one report per line.")
    private boolean json;

    public HotCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<RouterLoad> previous = adminOption.fetchLoad();
        while (true) {
            TimeUnit.SECONDS.sleep(watch ? 2 : 1); // SENT/S is computed from two consecutive samples
            List<RouterLoad> current = adminOption.fetchLoad();
            HotReport report = HotReport.of(previous, current);
            if (!watch) {
                terminal.printIgnoringBrokenPipe(() -> print(report));
                return report.hotKeys().isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
            }
            print(report);
            if (!json) {
                terminal.println();
            }
            terminal.out().flush();
            previous = current;
        }
    }

    private void print(HotReport report) {
        if (json) {
            Json.write(terminal.out(), report);
        } else {
            HotText.print(report, terminal);
        }
    }
}
