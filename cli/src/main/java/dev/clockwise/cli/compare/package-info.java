/**
 * The {@code compare} subcommand, which evaluates placement algorithms on the same nodes.
 *
 * <p>{@code Candidates} lists the placements; add new ones there. A {@code CandidateEvaluation} applies the node
 * changes of a {@code Scenario} to one placement and produces a {@code ComparisonRow}. {@code PlacementComparison}
 * collects the rows, and {@code Recommendation} selects one. {@code CompareText} and {@code CompareJson} render the
 * {@code CompareReport}. {@code NodeFailure} is shared with {@code check}.
 */
@NullMarked
package dev.clockwise.cli.compare;

import org.jspecify.annotations.NullMarked;
