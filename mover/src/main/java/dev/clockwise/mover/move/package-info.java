/**
 * Carries out a change of the topology under traffic. Begin to read at {@code Move}.
 */
@NullMarked
package dev.clockwise.mover.move;

import org.jspecify.annotations.NullMarked;
