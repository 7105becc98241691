package dev.clockwise.server.json;

import dev.clockwise.Balance;

/** The summary of a {@link Balance}. */
public record BalanceJson(double maxOverMean, double minOverMean, String method) {

    public static BalanceJson of(Balance balance) {
        return new BalanceJson(
                balance.maxOverMean().toDouble(),
                balance.minOverMean().toDouble(),
                balance.method().toString());
    }
}
