/**
 * {@code clockwise compare}: placements side by side on the same nodes. {@code Candidates} lists them: add a new one
 * there. A {@code Measurement} puts one through the join and the leaves of a {@code Scenario}, and gives a {@code Row}.
 * {@code Comparison} collects the rows, and {@code Advice} picks one. {@code CompareText} and {@code CompareJson} print
 * the {@code CompareReport}. {@code Loss} says what a failed node does to the others; {@code check} uses it too.
 */
@NullMarked
package dev.clockwise.cli.compare;

import org.jspecify.annotations.NullMarked;
