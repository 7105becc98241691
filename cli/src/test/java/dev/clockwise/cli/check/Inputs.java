package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link CheckInput} for tests, starting from the defaults of {@code clockwise check}. */
final class Inputs {

    private Placement placement;
    private String wanted = "1.25";
    private String utilization = "0.7";
    private Map<String, BigDecimal> sizes = Map.of();
    private Map<String, BigDecimal> load = Map.of();
    private @Nullable AccessLogReport keys;

    private Inputs(Placement placement) {
        this.placement = placement;
    }

    static Inputs of(Placement placement) {
        return new Inputs(placement);
    }

    static Inputs of(PlacementRule rule, String... ids) {
        return of(
                Placement.of(Topology.of(rule, Stream.of(ids).map(Inputs::node).toList())));
    }

    /** Parses {@code id=weight@zone}, where the weight and the zone are optional. */
    static Node node(String text) {
        String[] zone = text.split("@", 2);
        String[] weight = zone[0].split("=", 2);
        Node node = Node.of(weight[0]);
        node = weight.length == 2 ? node.withWeight(weight[1]) : node;
        return zone.length == 2 ? node.withZone(zone[1]) : node;
    }

    /** Returns the IDs {@code prefix + 1} to {@code prefix + count}. */
    static String[] ids(String prefix, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    }

    Inputs replicas(int replicas) {
        placement = Placement.of(placement.topology().withReplicas(replicas));
        return this;
    }

    Inputs wanted(String ratio) {
        wanted = ratio;
        return this;
    }

    Inputs utilization(String part) {
        utilization = part;
        return this;
    }

    Inputs sizes(String... values) {
        sizes = values(values);
        return this;
    }

    Inputs load(String... values) {
        load = values(values);
        return this;
    }

    /** Sets the access log, which has one key per access. */
    Inputs accesses(Iterable<String> accesses) {
        AccessLogAnalyzer survey = new AccessLogAnalyzer(placement);
        for (String access : accesses) {
            byte[] bytes = access.getBytes(StandardCharsets.UTF_8);
            survey.add(bytes, 0, bytes.length);
        }
        keys = survey.report(Balance.of(placement));
        return this;
    }

    private static Map<String, BigDecimal> values(String... values) {
        Map<String, BigDecimal> parsed = new LinkedHashMap<>();
        for (String value : values) {
            int equals = value.lastIndexOf('=');
            parsed.put(value.substring(0, equals), new BigDecimal(value.substring(equals + 1)));
        }
        return parsed;
    }

    CheckInput input() {
        return new CheckInput(
                        "-t t.yaml",
                        placement,
                        Balance.of(placement),
                        new BigDecimal(wanted),
                        new BigDecimal(utilization).movePointRight(2),
                        sizes,
                        keys,
                        null)
                .withLoad(load);
    }

    List<CheckFinding> findings(Check check) {
        return check.findings(input());
    }

    List<FindingName> names(Check check) {
        return findings(check).stream().map(CheckFinding::name).toList();
    }
}
