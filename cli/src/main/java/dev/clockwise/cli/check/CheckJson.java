package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Topology;
import dev.clockwise.cli.check.KeyReport.HeavyKey;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A check as one JSON document. */
final class CheckJson {

    private final CheckReport report;
    private final Json json;

    private CheckJson(CheckReport report, Json json) {
        this.report = report;
        this.json = json;
    }

    static void print(CheckReport report, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(new CheckJson(report, json)::body);
        }
    }

    private void body() {
        Topology topology = report.topology();
        json.object(
                "topology",
                () -> json.text("name", report.name())
                        .text("rule", topology.rule().type())
                        .number("epoch", topology.epoch())
                        .number("nodes", topology.nodes().size())
                        .number("replicas", topology.replicas())
                        .text(
                                "placementFingerprint",
                                topology.placementFingerprint().toString()));
        balance("balance", report.balance());
        json.array("findings", report.findings(), this::finding).number("count", report.count());
        keys(report.keys());
        load(report.load());
        json.array("hints", report.hints(), json::text);
        json.array(
                "zoneLoss",
                report.zones(),
                loss -> json.object(() -> json.text("zone", loss.zone())
                        .number("nodes", loss.nodes())
                        .number("unavailableShare", loss.unavailable())
                        .number("unwritableShare", loss.unwritable())
                        .text("method", "counted")));
    }

    private void balance(String name, Balance balance) {
        json.object(
                name,
                () -> json.number("maxOverMean", balance.maxOverMean().toDouble())
                        .number("minOverMean", balance.minOverMean().toDouble())
                        .text("method", balance.method().toString()));
    }

    private void finding(Finding finding) {
        json.object(() -> {
            json.text("name", finding.name().toString())
                    .flag("accepted", report.isAccepted(finding))
                    .text("found", finding.found());
            Double figure = finding.figure();
            if (figure == null) {
                json.nothing("figure");
            } else {
                json.number("figure", figure.doubleValue());
            }
            json.text("limit", finding.limit()).text("remedy", finding.remedy());
        });
    }

    private void keys(@Nullable KeyReport keys) {
        if (keys == null) {
            json.nothing("keys");
            return;
        }
        json.object("keys", () -> {
            json.number("accesses", keys.accesses())
                    .number("distinct", keys.distinct())
                    .number("distinctParts", keys.distinctParts());
            balance("counted", keys.counted());
            json.number("chance", keys.chance())
                    .number("ringAndChance", keys.ringAndChance())
                    .text("cause", keys.cause().toString())
                    .text("verdict", keys.verdict());
            heavy("heaviestKeys", keys, keys.keys());
            json.number("keyError", keys.keyError());
            heavy("heaviestPrefixes", keys, keys.prefixes());
            json.number("prefixError", keys.prefixError());
        });
    }

    private void heavy(String name, KeyReport keys, List<HeavyKey> heavies) {
        json.array(
                name,
                heavies,
                each -> json.object(() -> {
                    byte[] bytes = each.key().start();
                    json.key(bytes, 0, bytes.length)
                            .flag("cut", each.key().isCut())
                            .number("least", each.least())
                            .number("most", each.most())
                            .number("part", keys.part(each.least()).toDouble())
                            .node("node", each.node())
                            .number("there", each.there());
                }));
    }

    private void load(@Nullable LoadReport load) {
        if (load == null) {
            json.nothing("load");
            return;
        }
        json.object("load", () -> {
            json.number("maxOverMean", load.fullest().ratio());
            json.array(
                    "nodes",
                    load.nodes(),
                    each -> json.object(() -> json.text("id", each.node().id())
                            .number("load", each.load().toDouble())
                            .number("target", each.target().toDouble())
                            .weight("weight", each.node().weight())
                            .weight("proposed", each.weight())));
            LoadReport.Proposal proposal = load.proposal();
            if (proposal == null) {
                json.nothing("moved").nothing("command");
            } else {
                json.object(
                        "moved",
                        () -> json.share(proposal.moved())
                                .text("method", proposal.method().toString()));
                json.text("command", proposal.command());
            }
        });
    }
}
