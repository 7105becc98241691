/** Alternative ring lookup structures, for comparison with Clockwise's. */
@NullMarked
package dev.clockwise.bench.structure;

import org.jspecify.annotations.NullMarked;
