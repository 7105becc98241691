/** Benchmarks for replication overhead and failover time. */
@NullMarked
package dev.clockwise.bench.replication;

import org.jspecify.annotations.NullMarked;
