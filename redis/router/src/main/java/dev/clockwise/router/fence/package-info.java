/**
 * Keeps routers with an old topology out of a server. {@code Fence} is the key that holds the lowest version, with the
 * script that raises it. {@code Fencing} is the step of the handshake that obeys it, and {@code FenceCheck} reads and repairs it.
 */
@NullMarked
package dev.clockwise.router.fence;

import org.jspecify.annotations.NullMarked;
