package dev.clockwise.cli.load;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The load of each node now, and as expected after a change.
 *
 * @param now commands a second, by the id of each node that is active now
 * @param expected the same after the change
 */
public record LoadForecast(Topology before, Topology after, Map<String, Double> now, Map<String, Double> expected) {

    private static final int LISTED = 40;

    /** The forecast for a movement. */
    public static LoadForecast of(MeasuredLoad load, Movement movement) {
        return new LoadForecast(
                movement.before().topology(), movement.after().topology(), load.nodes(), load.after(movement));
    }

    /** The busiest node's load over the mean, now. */
    public double maxOverMeanNow() {
        return maxOverMean(now);
    }

    /** The same after the change. */
    public double maxOverMeanAfter() {
        return maxOverMean(expected);
    }

    private static double maxOverMean(Map<String, Double> loads) {
        DoubleSummaryStatistics all =
                loads.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
        return all.getSum() > 0 ? all.getMax() / all.getAverage() : 1;
    }

    /** The busiest is first. */
    private List<String> ids() {
        return Stream.concat(now.keySet().stream(), expected.keySet().stream())
                .distinct()
                .sorted(Comparator.comparingDouble((String id) -> -now.getOrDefault(id, 0.0))
                        .thenComparing(Node.ID_ORDER))
                .toList();
    }

    private static BigDecimal weight(Topology topology, String id) {
        return topology.node(id).map(Node::weight).orElse(BigDecimal.ZERO);
    }

    /** Prints a table of the busiest nodes, and one line. */
    public void print(Terminal terminal) {
        Table table = new Table("NODE", ">WEIGHT", ">COMMANDS/S", ">NEW WEIGHT", ">EXPECTED");
        for (String id : ids().stream().limit(LISTED).toList()) {
            table.row(
                    Wording.plain(id),
                    weight(before, id).toPlainString(),
                    Wording.count(Math.round(now.getOrDefault(id, 0.0))),
                    weight(after, id).toPlainString(),
                    Wording.count(Math.round(expected.getOrDefault(id, 0.0))));
        }
        table.print(terminal);
        terminal.line("Load: max/mean is " + Wording.ratio(maxOverMeanNow()) + " (measured), and "
                + Wording.ratio(maxOverMeanAfter()) + " afterwards (expected)");
    }

    /** Writes the field {@code load}. */
    public void write(Json json) {
        json.object(
                "load",
                () -> json.number("maxOverMean", maxOverMeanNow())
                        .number("expectedMaxOverMean", maxOverMeanAfter())
                        .objects(
                                "nodes",
                                ids(),
                                id -> json.text("id", id)
                                        .weight("weight", weight(before, id))
                                        .weight("newWeight", weight(after, id))
                                        .number("commandsPerSecond", now.getOrDefault(id, 0.0))
                                        .number("expectedCommandsPerSecond", expected.getOrDefault(id, 0.0))));
    }
}
