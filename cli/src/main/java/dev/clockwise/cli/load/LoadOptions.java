package dev.clockwise.cli.load;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that measure the load at running routers. */
public final class LoadOptions {

    /** Fewer commands for each node are too much chance. */
    private static final int LEAST_FOR_A_NODE = 100;

    @Mixin
    private AdminOption admins = new AdminOption();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long the load at the routers is measured (default 10).")
    private String seconds = "10";

    /** Whether a router was named. */
    public boolean isGiven() {
        return admins.isGiven();
    }

    /** Counts the commands that the routers send to each active node of the topology that they serve. It waits. */
    public MeasuredLoad measure(Topology topology, Terminal terminal) {
        int time = Numbers.whole("--seconds", seconds, 1, 3600, "10");
        List<RouterLoad> before = admins.ask();
        requireNodes(before, topology);
        List<RouterLoad> after = Phase.of(terminal, "measuring the load", () -> askAfter(time));
        requireNodes(after, topology);
        HotReport report = HotReport.of(before, after);
        Map<String, Double> rates = new LinkedHashMap<>();
        report.nodes().stream()
                .filter(node -> topology.node(node.id()).filter(Node::isActive).isPresent())
                .forEach(node -> rates.put(node.id(), node.sent()));
        MeasuredLoad load = new MeasuredLoad(
                rates,
                report.hot().stream()
                        .filter(key -> !key.cached() || hasMissedTheCache(key, report))
                        .toList());
        long least = (long) LEAST_FOR_A_NODE * rates.size();
        if (load.total() * time < least) {
            throw new Fault("the routers sent " + Wording.plural(Math.round(load.total() * time), "command") + " in "
                    + time + " s, and a measurement needs " + Wording.count(least)
                    + ": measure under traffic that no near cache answers, or raise --seconds");
        }
        return load;
    }

    /** A key may be cached now, and have reached its node for much of the measurement. */
    private static boolean hasMissedTheCache(BusyKey key, HotReport report) {
        return report.nodes().stream()
                .anyMatch(node -> node.id().equals(key.node())
                        && node.sent() - (node.commands() - key.commands()) > key.commands() / 4);
    }

    private List<RouterLoad> askAfter(int time) {
        try {
            TimeUnit.SECONDS.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Fault("the measurement was interrupted: run it again", e);
        }
        return admins.ask();
    }

    private static void requireNodes(List<RouterLoad> routers, Topology topology) {
        Set<String> ids = topology.nodes().stream().map(Node::id).collect(Collectors.toSet());
        for (RouterLoad router : routers) {
            if (!router.sent().keySet().equals(ids)) {
                throw new Fault("a router serves other nodes than this topology has ("
                        + Wording.list(
                                router.sent().keySet().stream()
                                        .map(Wording::quoted)
                                        .toList(),
                                3)
                        + "): name the topology that the routers follow");
            }
        }
    }
}
