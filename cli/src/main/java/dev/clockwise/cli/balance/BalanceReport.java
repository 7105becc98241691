package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Topology;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every figure that {@code balance} shows.
 *
 * @param shares the balance over all possible keys
 * @param counted the balance over the user's keys; null without {@code --keys}
 * @param keys how many keys were counted
 */
record BalanceReport(
        String rule,
        long epoch,
        List<Row> rows,
        Balance shares,
        @Nullable Balance counted,
        long keys) {

    /** A node's share, and how many of the user's keys it owns. */
    record Row(Balance.NodeShare owned, @Nullable Long keys) {}

    static BalanceReport of(Topology topology, Balance shares, @Nullable KeyBalance counter) {
        List<Row> rows = shares.nodes().stream()
                .map(each -> new Row(
                        each,
                        counter == null ? null : counter.keysOf(each.node().id())))
                .toList();
        return new BalanceReport(
                topology.rule().type(),
                topology.epoch(),
                rows,
                shares,
                counter == null ? null : counter.balance(),
                counter == null ? 0 : counter.keys());
    }
}
