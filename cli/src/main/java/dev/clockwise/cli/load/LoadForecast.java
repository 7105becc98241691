package dev.clockwise.cli.load;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.topology.internal.text.Formatting;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The current load of each node and its expected load after a topology change.
 *
 * @param current commands per second by active node id
 * @param expected expected commands per second after the change
 */
public record LoadForecast(Topology before, Topology after, Map<String, Double> current, Map<String, Double> expected) {

    private static final int MAX_ROWS = 40;

    /** Forecasts the load after the given movement. */
    public static LoadForecast of(MeasuredLoad load, Movement movement) {
        return new LoadForecast(
                movement.before().topology(), movement.after().topology(), load.ratesByNode(), load.forecast(movement));
    }

    /** Returns the current ratio of the busiest node's load to the mean. */
    public double maxOverMeanNow() {
        return maxOverMean(current);
    }

    /** Returns the expected ratio of the busiest node's load to the mean after the change. */
    public double maxOverMeanAfter() {
        return maxOverMean(expected);
    }

    private static double maxOverMean(Map<String, Double> loads) {
        DoubleSummaryStatistics statistics =
                loads.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
        return statistics.getSum() > 0 ? statistics.getMax() / statistics.getAverage() : 1;
    }

    /** Returns all node ids, busiest first. */
    private List<String> idsByLoad() {
        return Stream.concat(current.keySet().stream(), expected.keySet().stream())
                .distinct()
                .sorted(Comparator.comparingDouble((String id) -> -current.getOrDefault(id, 0.0))
                        .thenComparing(Node.ID_ORDER))
                .toList();
    }

    private static BigDecimal weight(Topology topology, String id) {
        return topology.node(id).map(Node::weight).orElse(BigDecimal.ZERO);
    }

    /** Prints a table of the busiest nodes, followed by a summary line. */
    public void print(Terminal terminal) {
        TextTable table = new TextTable("NODE", ">WEIGHT", ">COMMANDS/S", ">NEW WEIGHT", ">EXPECTED");
        for (String id : idsByLoad().stream().limit(MAX_ROWS).toList()) {
            table.addRow(
                    Formatting.escape(id),
                    weight(before, id).toPlainString(),
                    Formatting.count(Math.round(current.getOrDefault(id, 0.0))),
                    weight(after, id).toPlainString(),
                    Formatting.count(Math.round(expected.getOrDefault(id, 0.0))));
        }
        table.print(terminal);
        terminal.println("Load: max/mean is " + Formatting.ratio(maxOverMeanNow()) + " now (measured) and "
                + Formatting.ratio(maxOverMeanAfter()) + " after the change (expected)");
        before.sharding()
                .ifPresent(sharding -> terminal.println(
                        "The forecast treats all load of " + Formatting.escape(sharding.unshardedNode())
                                + " as sharded, but weights do not move its unsharded keys."));
    }

    private record ForecastJson(double maxOverMean, double expectedMaxOverMean, List<NodeJson> nodes) {}

    private record NodeJson(
            String id,
            BigDecimal weight,
            BigDecimal newWeight,
            double commandsPerSecond,
            double expectedCommandsPerSecond) {}

    /** Returns the JSON field {@code load}. */
    public Record toJson() {
        return new ForecastJson(
                maxOverMeanNow(),
                maxOverMeanAfter(),
                idsByLoad().stream()
                        .map(id -> new NodeJson(
                                id,
                                weight(before, id),
                                weight(after, id),
                                current.getOrDefault(id, 0.0),
                                expected.getOrDefault(id, 0.0)))
                        .toList());
    }
}
