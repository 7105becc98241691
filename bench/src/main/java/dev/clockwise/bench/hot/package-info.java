/** Benchmarks for hot key detection and the near cache. */
@NullMarked
package dev.clockwise.bench.hot;

import org.jspecify.annotations.NullMarked;
