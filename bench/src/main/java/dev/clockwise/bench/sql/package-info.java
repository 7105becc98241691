/** Benchmarks for the transactions and the resharding of {@code clockwise-jdbc}. */
@NullMarked
package dev.clockwise.bench.sql;

import org.jspecify.annotations.NullMarked;
