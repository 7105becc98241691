package dev.clockwise.cli.compare;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.CompareReport.Skipped;
import dev.clockwise.cli.compare.Recommendation.Thresholds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Evaluates all candidate placements on one topology. Pass any keys to {@link #count} before calling {@link #measure}.
 * Not thread-safe.
 */
final class PlacementComparison {

    /** Runs a step of the comparison, optionally showing progress. */
    interface StepRunner {
        void run(String label, Runnable step);
    }

    private final Scenario scenario;
    private final StepRunner stepRunner;
    private final Map<Candidate, CandidateEvaluation> evaluations = new LinkedHashMap<>();
    private final List<Skipped> skipped = new ArrayList<>();
    private final List<ComparisonRow> rows = new ArrayList<>();
    private long keyCount;
    private boolean withKeys;

    /** Builds the placement of each candidate. */
    PlacementComparison(Scenario scenario, StepRunner stepRunner) {
        this.scenario = scenario;
        this.stepRunner = stepRunner;
        List<Candidate> candidates = Candidates.of(scenario.topology());
        for (int i = 0; i < candidates.size(); i++) {
            Candidate candidate = candidates.get(i);
            Optional<String> skipReason = candidate.skipReason(scenario.activeNodeCount());
            if (skipReason.isPresent()) {
                skipped.add(new Skipped(candidate, skipReason.get()));
            } else {
                stepRunner.run(stepLabel("building", candidate, i, candidates.size()), () -> build(candidate));
            }
        }
    }

    private void build(Candidate candidate) {
        try {
            CandidateEvaluation evaluation = new CandidateEvaluation(candidate, scenario);
            if (candidate.isCurrent() || !isUnchanged(evaluation.placement().topology())) {
                evaluations.put(candidate, evaluation);
            }
        } catch (IllegalArgumentException e) {
            skipped.add(new Skipped(candidate, String.valueOf(e.getMessage())));
        }
    }

    private static String stepLabel(String action, Candidate candidate, int index, int total) {
        return action + " " + candidate.name() + " (" + (index + 1) + " of " + total + ")";
    }

    /** Returns whether replanning reproduced the current topology, in which case the candidate is omitted. */
    private boolean isUnchanged(Topology planned) {
        Topology current = scenario.topology();
        return planned.rule().equals(current.rule()) && planned.nodes().equals(current.nodes());
    }

    /** Counts a key in every placement. */
    void count(byte[] key, int offset, int length) {
        keyCount++;
        evaluations.values().forEach(evaluation -> evaluation.count(key, offset, length));
    }

    /** Computes the results. Must be called exactly once. */
    PlacementComparison measure(boolean withKeys) {
        this.withKeys = withKeys;
        evaluations.forEach((candidate, evaluation) -> stepRunner.run(
                stepLabel("measuring", candidate, rows.size(), evaluations.size()),
                () -> rows.add(evaluation.result(withKeys))));
        return this;
    }

    Scenario scenario() {
        return scenario;
    }

    /** Returns the results in the preference order of {@link Candidates}. */
    List<ComparisonRow> byPreference() {
        return List.copyOf(rows);
    }

    /** Returns the results, best balanced first. Modulo is the baseline and always comes last. */
    List<ComparisonRow> rows() {
        Comparator<ComparisonRow> moduloLast =
                Comparator.comparing(row -> row.type().equals("modulo"));
        return rows.stream()
                .sorted(moduloLast.thenComparing(row -> row.balance().maxOverMean()))
                .toList();
    }

    Placement placement(ComparisonRow row) {
        return Objects.requireNonNull(evaluations.get(row.candidate())).placement();
    }

    CompareReport report(String name, long epoch, Thresholds thresholds) {
        Recommendation advice = Recommendation.of(this, thresholds);
        return new CompareReport(
                name, epoch, scenario, rows(), skipped, withKeys ? keyCount : null, thresholds.maxRatio(), advice);
    }
}
