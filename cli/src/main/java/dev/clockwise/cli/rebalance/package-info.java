/** The {@code rebalance} subcommand, which proposes weights that balance the measured load. */
@NullMarked
package dev.clockwise.cli.rebalance;

import org.jspecify.annotations.NullMarked;
