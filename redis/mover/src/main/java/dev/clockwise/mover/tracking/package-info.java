/**
 * Tracks the keys of a source during a copy. {@code KeyLedger} lists those that were read. {@code DirtyKeyTracker},
 * {@code DirtyMemberTracker} and {@code ExpiryTracker} report what has changed since.
 */
@NullMarked
package dev.clockwise.mover.tracking;

import org.jspecify.annotations.NullMarked;
