/**
 * Reads values, and builds the commands that recreate them. {@code BatchReader} reads a {@code KeySnapshot} of each
 * small key, and a {@code ChunkReader} reads a {@code BigKey} in parts.
 */
@NullMarked
package dev.clockwise.mover.value;

import org.jspecify.annotations.NullMarked;
