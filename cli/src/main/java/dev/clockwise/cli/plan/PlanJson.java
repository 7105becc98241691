package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Share;
import dev.clockwise.cli.load.LoadForecast;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.topology.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints a {@link PlanReport} as one JSON document. */
final class PlanJson {

    private final PlanReport report;
    private final Json json;

    PlanJson(PlanReport report, Json json) {
        this.report = report;
        this.json = json;
    }

    static void print(
            PlanReport report, @Nullable LoadForecast load, @Nullable List<SlotTransfer> slots, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(() -> {
                if (slots != null) {
                    SlotRanges.write(slots, json);
                }
                new PlanJson(report, json).body();
                if (load != null) {
                    load.write(json);
                }
            });
        }
    }

    void body() {
        side("before", report.before());
        side("after", report.after());
        json.array(
                "changes",
                report.changes().all(),
                change -> json.object(() -> json.text("id", change.subject())
                        .text("change", change.attribute())
                        .text("from", change.from())
                        .text("to", change.to())));
        json.object(
                "moved",
                () -> amount(report.moved())
                        .count("ofKeys", report.keys() == 0 ? null : report.keys())
                        .text("method", report.method().toString()));
        part("ideal", report.ideal());
        Amount modulo = report.modulo();
        if (modulo == null) {
            json.nothing("modulo");
        } else {
            json.object("modulo", () -> amount(modulo));
        }
        json.object("needless", () -> amount(report.needless()));
        json.array(
                "flows",
                report.flows(),
                flow -> json.object(() -> {
                    json.node("from", flow.from()).node("to", flow.to());
                    amount(flow.amount());
                }));
        json.count("arcs", report.arcs() == 0 ? null : report.movedArcs());
        copies(report.copies());
        json.object("oldValues", () -> report.oldValues().write(json));
    }

    private void side(String name, Side side) {
        json.object(
                name,
                () -> json.text("name", side.name())
                        .number("epoch", side.epoch())
                        .number("nodes", side.nodes())
                        .text("rule", side.rule())
                        .number("maxOverMean", side.maxOverMean().toDouble())
                        .number("minOverMean", side.minOverMean().toDouble())
                        .text("placementFingerprint", side.placementFingerprint())
                        .text("documentFingerprint", side.documentFingerprint()));
    }

    private Json amount(Amount amount) {
        return json.share(amount.share()).count("keys", amount.keys());
    }

    private void copies(@Nullable CopyChange change) {
        if (change == null) {
            json.nothing("copies");
            return;
        }
        CopyMovement copies = change.movement();
        json.object("copies", () -> {
            json.number("replicas", copies.copies())
                    .number("replicasBefore", change.before())
                    .text("method", change.method().toString());
            part("created", copies.created());
            part("kept", copies.kept());
            part("dropped", copies.dropped());
            json.array(
                    "nodes",
                    copies.nodes(),
                    each -> json.object(() -> {
                        json.text("id", each.node().id());
                        part("created", each.created());
                        part("kept", each.kept());
                        part("dropped", each.dropped());
                    }));
        });
    }

    private void part(String name, Share share) {
        json.object(name, () -> json.share(share));
    }
}
