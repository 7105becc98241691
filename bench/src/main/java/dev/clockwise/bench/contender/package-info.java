/** Adapters that give Clockwise and other libraries a common interface for benchmarking. */
@NullMarked
package dev.clockwise.bench.contender;

import org.jspecify.annotations.NullMarked;
