/**
 * The servers of a move. {@code Participants} lists them, and a {@code CopyConnection} sends commands to one of
 * them until the {@code AbortSignal} is raised.
 */
@NullMarked
package dev.clockwise.mover.server;

import org.jspecify.annotations.NullMarked;
