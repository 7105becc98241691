/** JMH benchmarks and comparisons with other consistent hashing libraries. */
@NullMarked
package dev.clockwise.bench;

import org.jspecify.annotations.NullMarked;
