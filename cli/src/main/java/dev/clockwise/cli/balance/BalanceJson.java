package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;

/** Prints a {@link BalanceReport} as one JSON document. */
final class BalanceJson {

    private BalanceJson() {}

    static void print(BalanceReport report, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(() -> {
                json.array("nodes", report.rows(), row -> json.object(() -> row(json, row)));
                ratios(json, report.shares());
                Balance counted = report.counted();
                if (counted != null) {
                    json.object("counted", () -> ratios(json.number("keys", report.keys()), counted));
                }
            });
        }
    }

    private static void row(Json json, BalanceReport.Row row) {
        Node node = row.owned().node();
        json.text("id", node.id())
                .weight("weight", node.weight())
                .share(row.owned().share())
                .count("keys", row.keys());
    }

    private static void ratios(Json json, Balance balance) {
        json.number("maxOverMean", balance.maxOverMean().toDouble())
                .number("minOverMean", balance.minOverMean().toDouble())
                .text("method", balance.method().toString());
    }
}
