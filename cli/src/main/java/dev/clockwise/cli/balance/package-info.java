/**
 * The verb {@code balance}. {@code BalanceCommand} makes a {@code BalanceReport}, which writes its JSON. {@code
 * BalanceText} prints it as text. {@link dev.clockwise.Balance} computes the shares. {@code KeyTally} counts the user's keys.
 */
@NullMarked
package dev.clockwise.cli.balance;

import org.jspecify.annotations.NullMarked;
