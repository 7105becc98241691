/**
 * The {@code balance} subcommand. {@code BalanceCommand} builds a {@code BalanceReport} from the shares computed by
 * {@link dev.clockwise.Balance} and the key counts from {@code OwnerCounter}. The report writes its own JSON;
 * {@code BalanceText} renders it as text.
 */
@NullMarked
package dev.clockwise.cli.balance;

import org.jspecify.annotations.NullMarked;
