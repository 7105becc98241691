package dev.clockwise.cli.compare;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Advice.Thresholds;
import dev.clockwise.cli.compare.CompareReport.Unserved;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** All candidates on one topology. Count the keys first, then {@link #measure}. Not thread-safe. */
final class Comparison {

    /** Runs each step of the work, and may inform a person of it. */
    interface Steps {
        void run(String what, Runnable step);
    }

    private final Scenario scenario;
    private final Steps steps;
    private final Map<Candidate, Measurement> served = new LinkedHashMap<>();
    private final List<Unserved> unserved = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    private long keys;
    private boolean withKeys;

    /** Builds the placement of each candidate. */
    Comparison(Scenario scenario, Steps steps) {
        this.scenario = scenario;
        this.steps = steps;
        List<Candidate> candidates = Candidates.of(scenario.topology());
        for (int i = 0; i < candidates.size(); i++) {
            Candidate candidate = candidates.get(i);
            Optional<String> tooSlow = candidate.tooSlowFor(scenario.activeNodes());
            if (tooSlow.isPresent()) {
                unserved.add(new Unserved(candidate, tooSlow.get()));
            } else {
                steps.run(step("building", candidate, i, candidates.size()), () -> build(candidate));
            }
        }
    }

    private void build(Candidate candidate) {
        try {
            Measurement measurement = new Measurement(candidate, scenario);
            if (candidate.own() || !isUnchanged(measurement.placement().topology())) {
                served.put(candidate, measurement);
            }
        } catch (IllegalArgumentException e) {
            unserved.add(new Unserved(candidate, String.valueOf(e.getMessage())));
        }
    }

    private static String step(String doing, Candidate candidate, int index, int all) {
        return doing + " " + candidate.name() + " (" + (index + 1) + " of " + all + ")";
    }

    /** A new plan that changes nothing gets no row. */
    private boolean isUnchanged(Topology planned) {
        Topology own = scenario.topology();
        return planned.rule().equals(own.rule()) && planned.nodes().equals(own.nodes());
    }

    /** Counts a key in every placement. */
    void count(byte[] key, int offset, int length) {
        keys++;
        served.values().forEach(each -> each.count(key, offset, length));
    }

    /** Works out the rows. Call this once. */
    Comparison measure(boolean withKeys) {
        this.withKeys = withKeys;
        served.forEach((candidate, each) -> steps.run(
                step("measuring", candidate, rows.size(), served.size()), () -> rows.add(each.row(withKeys))));
        return this;
    }

    Scenario scenario() {
        return scenario;
    }

    /** The rows in the order of {@link Candidates}. */
    List<Row> byPreference() {
        return List.copyOf(rows);
    }

    /** The rows, the most even first. Modulo is the baseline and comes last. */
    List<Row> rows() {
        Comparator<Row> moduloLast = Comparator.comparing(row -> row.type().equals("modulo"));
        return rows.stream()
                .sorted(moduloLast.thenComparing(row -> row.balance().maxOverMean()))
                .toList();
    }

    Placement placement(Row row) {
        return Objects.requireNonNull(served.get(row.candidate())).placement();
    }

    CompareReport report(String name, long epoch, Thresholds limits) {
        Advice advice = Advice.of(this, limits);
        return new CompareReport(
                name, epoch, scenario, rows(), unserved, withKeys ? keys : null, limits.within(), advice);
    }
}
