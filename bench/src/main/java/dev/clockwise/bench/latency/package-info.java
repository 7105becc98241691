/** Compares proxies whose servers are behind a network delay. Run by {@code bench/proxy -rtt}. */
@NullMarked
package dev.clockwise.bench.latency;

import org.jspecify.annotations.NullMarked;
