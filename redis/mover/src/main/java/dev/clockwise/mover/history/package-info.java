/** What earlier moves have left on the servers. {@code MoveHistory} lists the moves, and {@code KeyStatus} decides. */
@NullMarked
package dev.clockwise.mover.history;

import org.jspecify.annotations.NullMarked;
