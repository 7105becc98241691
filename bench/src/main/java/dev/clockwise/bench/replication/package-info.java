/** What replication along the ring costs, and how fast it fails over. */
@NullMarked
package dev.clockwise.bench.replication;

import org.jspecify.annotations.NullMarked;
