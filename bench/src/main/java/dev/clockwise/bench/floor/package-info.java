/** The least that a Redis proxy on Netty must do, as a baseline for the router's cost. Run by {@code bench/proxy}. */
@NullMarked
package dev.clockwise.bench.floor;

import org.jspecify.annotations.NullMarked;
