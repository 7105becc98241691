package dev.clockwise.cli.load;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.server.admin.status.RouterLoad;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for measuring node load through running routers. */
public final class LoadOptions {

    /** Minimum average number of commands per node in a measurement. With fewer, noise dominates the result. */
    private static final int MIN_COMMANDS_PER_NODE = 100;

    @Mixin
    private AdminOption adminOption = new AdminOption();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of the load measurement, in seconds (default 10).")
    private String seconds = "10";

    public AdminOption admin() {
        return adminOption;
    }

    /** Returns whether {@code --admin} was specified. */
    public boolean isGiven() {
        return adminOption.isGiven();
    }

    /** Measures the rate of commands that the routers send to each active node. Blocks for {@code --seconds}. */
    public MeasuredLoad measure(Topology topology, Terminal terminal) {
        int durationSeconds = NumericOptions.parseInt("--seconds", seconds, 1, 3600, "10");
        List<RouterLoad> before = adminOption.fetchLoad();
        requireSameNodes(before, topology);
        List<RouterLoad> after =
                BusyIndicator.run(terminal, "measuring the load", () -> fetchLoadAfter(durationSeconds));
        requireSameNodes(after, topology);
        HotReport report = HotReport.of(before, after);
        Map<String, Double> rates = new LinkedHashMap<>();
        report.nodes().stream()
                .filter(node -> topology.node(node.id()).filter(Node::isActive).isPresent())
                .forEach(node -> rates.put(node.id(), node.sentPerSecond()));
        MeasuredLoad load = new MeasuredLoad(
                rates,
                report.hotKeys().stream()
                        .filter(key -> !key.cached() || hadManyCacheMisses(key, report))
                        .toList());
        long minCommands = (long) MIN_COMMANDS_PER_NODE * rates.size();
        if (load.totalRate() * durationSeconds < minCommands) {
            throw new CliException("the routers sent only "
                    + Formatting.plural(Math.round(load.totalRate() * durationSeconds), "command")
                    + " in " + durationSeconds + " s, but a measurement needs " + Formatting.count(minCommands)
                    + ": raise --seconds, or measure while more traffic reaches the nodes");
        }
        return load;
    }

    /**
     * Returns whether over a quarter of the key's commands reached its node, as happens if caching started partway
     * through the measurement.
     */
    private static boolean hadManyCacheMisses(BusyKey key, HotReport report) {
        return report.nodes().stream()
                .anyMatch(node -> node.id().equals(key.node())
                        && node.sentPerSecond() - (node.commandsPerSecond() - key.commandsPerSecond())
                                > key.commandsPerSecond() / 4);
    }

    private List<RouterLoad> fetchLoadAfter(int durationSeconds) {
        try {
            TimeUnit.SECONDS.sleep(durationSeconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("the measurement was interrupted: run it again", e);
        }
        return adminOption.fetchLoad();
    }

    private static void requireSameNodes(List<RouterLoad> routers, Topology topology) {
        Set<String> ids = topology.nodes().stream().map(Node::id).collect(Collectors.toSet());
        for (RouterLoad router : routers) {
            List<String> served =
                    router.nodes().stream().map(RouterLoad.NodeLoad::id).toList();
            if (!Set.copyOf(served).equals(ids)) {
                throw new CliException("a router's nodes ("
                        + Formatting.list(
                                served.stream().map(Formatting::quoted).toList(), 3)
                        + ") do not match this topology: specify the topology that the routers serve");
            }
        }
    }
}
