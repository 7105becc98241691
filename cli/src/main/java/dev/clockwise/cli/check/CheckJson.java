package dev.clockwise.cli.check;

import dev.clockwise.Topology;
import dev.clockwise.cli.check.KeyReport.HeavyKey;
import dev.clockwise.topology.json.Json;
import java.util.List;

/** A check as one JSON document. */
final class CheckJson {

    private final CheckReport report;
    private final Json json;

    CheckJson(CheckReport report, Json json) {
        this.report = report;
        this.json = json;
    }

    void write() {
        Topology topology = report.input().topology();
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
        json.object("balance", () -> json.balance(report.input().balance()));
        json.objects("findings", report.findings(), this::finding).number("count", report.count());
        json.objectOrNull("keys", report.input().keys(), this::keys);
        json.objectOrNull("load", report.input().load(), this::load);
        json.array("hints", report.hints(), json::text);
        json.objects(
                "zoneLoss",
                report.zones(),
                loss -> json.text("zone", loss.zone())
                        .number("nodes", loss.nodes())
                        .number("unavailableShare", loss.unavailable())
                        .number("unwritableShare", loss.unwritable())
                        .text("method", "counted"));
    }

    private void finding(Finding finding) {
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
    }

    private void keys(KeyReport keys) {
        json.number("accesses", keys.accesses())
                .number("distinct", keys.distinct())
                .number("distinctParts", keys.distinctParts());
        json.object("counted", () -> json.balance(keys.counted()));
        json.number("chance", keys.chance())
                .number("ringAndChance", keys.ringAndChance())
                .text("cause", keys.cause().toString())
                .text("verdict", keys.verdict());
        heavy("heaviestKeys", keys, keys.keys());
        json.number("keyError", keys.keyError());
        heavy("heaviestPrefixes", keys, keys.prefixes());
        json.number("prefixError", keys.prefixError());
    }

    private void heavy(String name, KeyReport keys, List<HeavyKey> heavies) {
        json.objects(name, heavies, each -> {
            byte[] bytes = each.key().start();
            json.key(bytes, 0, bytes.length)
                    .flag("cut", each.key().isCut())
                    .number("least", each.least())
                    .number("most", each.most())
                    .number("part", keys.part(each.least()).toDouble())
                    .node("node", each.node())
                    .number("there", each.there());
        });
    }

    private void load(LoadReport load) {
        json.number("maxOverMean", load.fullest().ratio());
        json.objects(
                "nodes",
                load.nodes(),
                each -> json.text("id", each.node().id())
                        .number("load", each.load().toDouble())
                        .number("target", each.target().toDouble())
                        .weight("weight", each.node().weight())
                        .weight("proposed", each.weight()));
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
    }
}
