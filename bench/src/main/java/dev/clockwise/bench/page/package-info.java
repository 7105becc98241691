/** What the page costs a browser, and its picture for the README. The script {@code bench/page} runs it. */
@NullMarked
package dev.clockwise.bench.page;

import org.jspecify.annotations.NullMarked;
