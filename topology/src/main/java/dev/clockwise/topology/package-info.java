/**
 * Where a program gets its topology. Start at {@link TopologySource}: read it, watch it, or propose the next one.
 * A proposal that comes too late fails with {@link EpochConflictException}.
 * A new kind of source builds on {@link TopologyFeed}, which holds the current topology and calls the listeners.
 * Package {@code file} has the source for files, and {@code document} reads and writes their text.
 * Package {@code json} writes the JSON that the command and the server share, and {@code text} has shared wording.
 */
@NullMarked
package dev.clockwise.topology;

import org.jspecify.annotations.NullMarked;
