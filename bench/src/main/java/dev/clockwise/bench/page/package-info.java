/** Measures the web UI's rendering cost and takes the README screenshots. Run by the script {@code bench/page}. */
@NullMarked
package dev.clockwise.bench.page;

import org.jspecify.annotations.NullMarked;
