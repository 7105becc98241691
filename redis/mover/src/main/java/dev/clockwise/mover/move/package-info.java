/**
 * Online resharding. {@link dev.clockwise.mover.move.Mover} is the entry point, and {@code Move} and {@code Cutover}
 * implement the protocol.
 *
 * <p>{@code MovePublisher} updates the topology store, {@code MoveConnections} holds the server connections,
 * {@code FenceBarrier} locks out processes with an outdated topology, {@code Durability} waits for persistence, and
 * {@code LeftoverRemover} deletes the old keys. All blocking goes through {@code MoveWaiter}.
 */
@NullMarked
package dev.clockwise.mover.move;

import org.jspecify.annotations.NullMarked;
