/**
 * Carries out a change of the topology under traffic. {@code Move} is the protocol, rule by rule: begin to read there.
 * {@code Mover} is the entry point: it runs moves until one ends, and gives an {@code Outcome}.
 *
 * <p>{@code Document} publishes. {@code Servers} has the lines, {@code FenceBarrier} shuts late connections out, {@code Durability}
 * waits for the disks, and {@code Leftovers} removes old keys. All of them wait through {@code Waits}.
 */
@NullMarked
package dev.clockwise.mover.move;

import org.jspecify.annotations.NullMarked;
