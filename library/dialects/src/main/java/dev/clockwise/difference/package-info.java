/**
 * Whether two systems that should agree on owners do so, and why not. This is behind {@code clockwise diff}.
 *
 * <p>{@code NodeMatch} finds the same server under two names. {@link dev.clockwise.difference.Difference} measures the
 * disagreement over all positions, and {@code KeyDifference} counts it over keys. {@link
 * dev.clockwise.difference.Diagnosis} finds the cause: it tries each {@code Change} that {@code NodeChanges}, {@code
 * ParameterChanges} and {@code RuleChanges} offer. To learn what a planned change moves, use {@link
 * dev.clockwise.Movement}.
 */
@NullMarked
package dev.clockwise.difference;

import org.jspecify.annotations.NullMarked;
