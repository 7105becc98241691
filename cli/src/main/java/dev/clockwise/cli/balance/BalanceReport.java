package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.server.json.BalanceJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.server.json.ShareJson;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code balance}.
 *
 * @param shares the balance over all possible keys
 * @param copies the stored copies; null if each key has one copy
 * @param keyCounts the per-node counts of the user's keys; null without {@code --keys}
 */
record BalanceReport(
        Topology topology,
        Balance shares,
        @Nullable StoredCopies copies,
        @Nullable KeyBalance keyCounts) {

    private record Document(
            List<NodeJson> nodes,
            @Inline BalanceJson balance,
            @OmitIfNull @Nullable ShardingJson sharding,
            @OmitIfNull @Nullable BalanceJson storedCopies,
            @OmitIfNull @Nullable Counted counted) {}

    private record NodeJson(
            Node id,
            BigDecimal weight,
            @Inline ShareJson share,
            @Nullable Long keys,
            @OmitIfNull @Nullable ShareJson stored) {}

    private record Counted(long keys, @Inline BalanceJson balance) {}

    Record toJson() {
        return new Document(
                shares.nodes().stream().map(this::toJson).toList(),
                BalanceJson.of(shares),
                ShardingJson.of(topology),
                copies == null ? null : BalanceJson.of(copies.balance()),
                keyCounts == null ? null : new Counted(keyCounts.keys(), BalanceJson.of(keyCounts.balance())));
    }

    private NodeJson toJson(Balance.NodeShare share) {
        Node node = share.node();
        return new NodeJson(
                node,
                node.weight(),
                ShareJson.of(share.share()),
                keyCounts == null ? null : keyCounts.keysOf(node.id()),
                copies == null ? null : ShareJson.of(copies.storedBy(share)));
    }
}
