/**
 * Read-only checks before a move. {@link dev.clockwise.mover.preflight.Preflight} is the entry point and the result.
 * {@code ServerFacts} holds one server's state, permissions and key sample, from which {@code ServerChecks} and
 * {@code ReplicaChecks} derive the findings.
 */
@NullMarked
package dev.clockwise.mover.preflight;

import org.jspecify.annotations.NullMarked;
