/**
 * Where a program gets its topology. Start at {@link TopologySource}: read it, watch it, or propose the next one.
 * A proposal that comes too late fails with {@link VersionConflictException}.
 * {@link StoreSource} follows any store that {@link Stores} opens. {@link TopologyFeed} holds the last good revision.
 * Packages {@code store} and {@code file} keep documents, and {@code document} reads and writes their text.
 * Package {@code json} writes the JSON that the command and the server share, and {@code text} has shared wording.
 */
@NullMarked
package dev.clockwise.topology;

import org.jspecify.annotations.NullMarked;
