/** What detection of hot keys costs, and what the near cache gains. */
@NullMarked
package dev.clockwise.bench.hot;

import org.jspecify.annotations.NullMarked;
