/**
 * Looks at the servers before a move, and changes nothing. {@code Preflight} is the entry point and the result. A {@code Survey} is
 * what one server says: its state, its {@code Rights} and a {@code KeySample}. {@code Checks} makes each {@code Finding},
 * and {@code ReplicaChecks} those about replication.
 */
@NullMarked
package dev.clockwise.mover.preflight;

import org.jspecify.annotations.NullMarked;
