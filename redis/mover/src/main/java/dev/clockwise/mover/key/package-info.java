/**
 * Operations on key names. {@code KeyScanner} lists the keys of a server, {@code KeyLocator} selects those that move,
 * and {@code KeyDeleter} deletes them.
 */
@NullMarked
package dev.clockwise.mover.key;

import org.jspecify.annotations.NullMarked;
