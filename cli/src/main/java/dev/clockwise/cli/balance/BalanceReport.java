package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.topology.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code balance}.
 *
 * @param shares the balance over all possible keys
 * @param keyCounts the per-node counts of the user's keys; null without {@code --keys}
 */
record BalanceReport(
        Topology topology, Balance shares, @Nullable KeyBalance keyCounts) {

    void write(Json json) {
        json.objects("nodes", shares.nodes(), nodeShare -> writeNode(nodeShare.node(), nodeShare.share(), json))
                .balance(shares);
        if (keyCounts != null) {
            json.object("counted", () -> json.number("keys", keyCounts.keys()).balance(keyCounts.balance()));
        }
    }

    private void writeNode(Node node, Share share, Json json) {
        json.text("id", node.id())
                .weight("weight", node.weight())
                .share(share)
                .numberOrNull("keys", keyCounts == null ? null : keyCounts.keysOf(node.id()));
    }
}
