/**
 * The verb {@code balance}. {@code BalanceCommand} makes a {@code BalanceReport}, and {@code BalanceText} or {@code
 * BalanceJson} prints it. {@link dev.clockwise.Balance} computes the shares. {@code KeyTally} counts the user's keys.
 */
@NullMarked
package dev.clockwise.cli.balance;

import org.jspecify.annotations.NullMarked;
