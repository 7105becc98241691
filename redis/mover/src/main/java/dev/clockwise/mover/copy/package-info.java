/**
 * Copies keys while clients change them. Begin with {@code Copier}. Each {@code Source} hears of {@code Changes}, takes a
 * {@code Reading} of each key, and writes it to a {@code Target}. {@code BigKeys} go in {@code Pieces}, and last.
 * If pieces would lose something, the key is {@code OnePiece}.
 *
 * <p>{@code Comparer} checks the copy with the {@code Ledger} and a {@code Sample}. {@code Sweep} deletes. {@code BatchSizer}
 * keeps each batch short, and {@code RateLimiter} keeps to the {@code Throttle}. All work runs in one event loop.
 */
@NullMarked
package dev.clockwise.mover.copy;

import org.jspecify.annotations.NullMarked;
