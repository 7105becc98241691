/**
 * The {@code hot} subcommand. {@code AdminOption} fetches a {@code RouterLoad} from each router, {@code HotReport}
 * aggregates them, and {@code HotText} renders the result.
 */
@NullMarked
package dev.clockwise.cli.hot;

import org.jspecify.annotations.NullMarked;
