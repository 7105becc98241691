package dev.clockwise.cli.hot;

import dev.clockwise.cli.load.AdminOption;
import dev.clockwise.cli.load.HotReport;
import dev.clockwise.cli.load.RouterLoad;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise hot}: the busiest keys of running routers. */
@Command(
        name = "hot",
        description = {
            "Asks running routers for their busiest keys, and says what helps against the hot ones.",
            "A key is hot in a router from 1,000 commands a second, or from 100 and a tenth of that router's load. The"
                    + " figures of several routers are added up. ASKED/S is what clients ask of a node's keys, and SENT/S"
                    + " what reaches the node."
        },
        footer = {
            "  clockwise hot",
            "  clockwise hot --watch",
            "  clockwise hot --admin https://router-1:7070,https://router-2:7070",
            "",
            "Exit code 1 where a key is hot; 2 where a router could not be asked."
        })
public final class HotCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private AdminOption admins = new AdminOption();

    @Option(names = "--watch", description = "Print a report every two seconds, until Ctrl-C.")
    private boolean watch;

    @Option(names = "--json", description = "Print JSON, one report a line.")
    private boolean json;

    public HotCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<RouterLoad> before = admins.ask();
        while (true) {
            TimeUnit.SECONDS.sleep(watch ? 2 : 1); // SENT/S is the difference of two answers
            List<RouterLoad> now = admins.ask();
            HotReport report = HotReport.of(before, now);
            if (!watch) {
                terminal.printEvenUnread(() -> print(report));
                return report.hot().isEmpty() ? Exit.FINE : Exit.FOUND;
            }
            print(report);
            if (!json) {
                terminal.line();
            }
            terminal.out().flush();
            before = now;
        }
    }

    private void print(HotReport report) {
        if (json) {
            Json.write(terminal.out(), out -> HotJson.write(report, out));
        } else {
            HotText.print(report, terminal);
        }
    }
}
