/**
 * The speed of a move. {@code BatchSizer} enforces the latency limit of a {@code Throttle}, and {@code CopyRateLimiter}
 * enforces its rates.
 */
@NullMarked
package dev.clockwise.mover.throttle;

import org.jspecify.annotations.NullMarked;
