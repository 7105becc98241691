package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.cli.compare.Leaves.Leave;
import dev.clockwise.topology.json.Json;

/** A comparison as one JSON document. */
final class CompareJson {

    private final CompareReport report;
    private final Json json;

    CompareJson(CompareReport report, Json json) {
        this.report = report;
        this.json = json;
    }

    void write() {
        Scenario scenario = report.scenario();
        json.object(
                "topology",
                () -> json.text("name", report.name())
                        .number("epoch", report.epoch())
                        .number("nodes", scenario.topology().nodes().size())
                        .number("activeNodes", scenario.activeNodes())
                        .number("zones", scenario.zones())
                        .number("replicas", scenario.topology().replicas()));
        Node joiner = scenario.joiner();
        json.object(
                "joiner",
                () -> json.text("id", joiner.id())
                        .weight("weight", joiner.weight())
                        .text("zone", joiner.zone()));
        json.text("leaver", scenario.leaver().orElse(null)).count("keys", report.keys());
        json.objects("placements", report.rows(), row -> row(row));
        json.objects(
                "unserved",
                report.unserved(),
                each -> json.text("placement", each.candidate().name())
                        .text("type", each.candidate().rule().type())
                        .text("reason", each.reason()));
        advice(report.advice());
    }

    private void row(Row row) {
        json.text("placement", row.candidate().name())
                .text("type", row.type())
                .flag("own", row.own())
                .flag("planned", row.candidate().isPlanned());
        json.object("balance", () -> json.balance(row.balance()));
        json.objectOrNull(
                "counted", row.counted(), keys -> json.balance(keys.balance()).count("joined", keys.joined()));
        json.objectOrNull("join", row.join(), join -> moves(join).number("donors", join.partners()));
        json.objectOrNull("leave", row.leaves(), this::leaves);
        json.objectOrNull("loss", row.losses(), this::losses);
        json.number("bytes", row.bytes());
        // Nothing is timed. The two fields stay for scripts that read them.
        json.nothing("buildNanoseconds");
        json.nothing("lookupNanoseconds");
        json.text("limit", row.candidate().limit());
        json.array("missing", row.missing(), json::text);
    }

    private Json moves(NodeMovement moves) {
        json.share(moves.moved());
        json.share("ideal", moves.ideal());
        json.share("needless", moves.needless());
        return json.count("arcs", moves.arcs()).text("method", moves.method().toString());
    }

    private void leaves(Leaves leaves) {
        tried(leaves)
                .share("mean", leaves.meanMoved())
                .share("meanIdeal", leaves.meanIdeal())
                .share("meanNeedless", leaves.meanNeedless())
                .object("largest", () -> leave(leaves.largest()));
    }

    private void losses(Leaves losses) {
        Leave worst = losses.leastEven();
        tried(losses)
                .text("id", worst.node().id())
                .number("maxOverMean", worst.maxOverMean().toDouble())
                .text("method", losses.method().toString());
    }

    private Json tried(Leaves leaves) {
        return json.number("tried", leaves.each().size()).number("nodes", leaves.nodes());
    }

    private void leave(Leave leave) {
        json.text("id", leave.node().id());
        moves(leave.moves());
        json.number("heirs", leave.moves().partners());
    }

    private void advice(Advice advice) {
        json.object("advice", () -> {
            json.text("placement", advice.choice().candidate().name())
                    .flag("keep", advice.isKept())
                    .number("within", report.within())
                    .text("reason", advice.reason());
            json.objectOrNull("moves", advice.price(), json::share);
        });
    }
}
