/** The library's part of {@code bench/wide}. */
@NullMarked
package dev.clockwise.bench.wide;

import org.jspecify.annotations.NullMarked;
