/** {@code clockwise rebalance}: weights that even out the measured load. */
@NullMarked
package dev.clockwise.cli.rebalance;

import org.jspecify.annotations.NullMarked;
