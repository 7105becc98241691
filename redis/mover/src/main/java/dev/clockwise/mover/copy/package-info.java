/**
 * Copies keys while clients modify them. The entry point is {@link dev.clockwise.mover.copy.Copier}, and all work runs
 * in one event loop.
 *
 * <p>Each {@code CopySource} tracks writes with a {@code DirtyKeyTracker}, reads a {@code KeySnapshot} of each key, and
 * writes it to a {@code CopyTarget}. {@code BigKeyCopier} copies big keys last, in chunks. {@code KeyspaceVerifier}
 * and {@code CopyVerifier} check the result.
 */
@NullMarked
package dev.clockwise.mover.copy;

import org.jspecify.annotations.NullMarked;
