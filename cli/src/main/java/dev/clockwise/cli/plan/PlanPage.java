package dev.clockwise.cli.plan;

import dev.clockwise.Movement;
import dev.clockwise.Share;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.server.page.Frame;
import dev.clockwise.server.page.PageFiles;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renders a {@link PlanReport} as one HTML file: a drawing of the movement, and the figures in tables. */
final class PlanPage {

    /** Four arcs to a degree. More would look like noise. */
    private static final int MAX_ARCS = 1_440;

    private final PlanReport report;

    PlanPage(PlanReport report) {
        this.report = report;
    }

    String html(Movement drawn) {
        String plan = Json.render(json -> json.object("frame", () -> new Frame(drawn, MAX_ARCS).write(json))
                .array("changes", report.changes().sentences(), json::text)
                .text("warning", report.warning())
                .objects("tables", List.copyOf(tables().entrySet()), table -> {
                    json.text("title", table.getKey());
                    table.getValue().write(json);
                }));
        return PageFiles.plan(plan);
    }

    private Map<String, Table> tables() {
        Map<String, Table> tables = new LinkedHashMap<>();
        tables.put("How much moves", amount());
        tables.put("Before and after", sides());
        if (!report.flows().isEmpty()) {
            tables.put("From where to where", PlanTables.flows(report));
        }
        tables.put("What changes", list("CHANGE", report.changes().sentences()));
        CopyChange copies = report.copies();
        if (copies != null) {
            tables.put(PlanTables.copiesTitle(copies), PlanTables.copies(copies).note(PlanTables.copiesInAll(copies)));
        }
        if (!report.coldKeys().isEmpty()) {
            tables.put(
                    "Cold after the change",
                    list("KEY", report.coldKeys())
                            .note(PlanTables.moreCold(report).strip()));
        }
        return tables;
    }

    private static Table list(String heading, List<String> lines) {
        Table table = new Table(heading);
        lines.forEach(table::row);
        return table;
    }

    private Table amount() {
        Table table = new Table("WHAT", "METHOD", ">SHARE");
        addRows(
                table,
                "this change",
                report.moved().share().toPercent(1),
                report.moved().keys());
        if (!report.changes().ofRule()) {
            table.row("the ideal", "exact", report.ideal().toPercent(1));
            Amount modulo = report.modulo();
            if (modulo != null) {
                addRows(table, "modulo", modulo.share().toPercent(1), modulo.keys());
            }
        }
        Amount needless = report.needless();
        if (!needless.share().isZero()) {
            addRows(table, "needless", Wording.percent(needless.share()), needless.keys());
        }
        return table.note(PlanTables.arcs(report));
    }

    private void addRows(Table table, String what, String percent, @Nullable Long keys) {
        table.row(what, report.method().toString(), percent);
        if (keys != null) {
            String counted = "counted: " + Wording.count(keys) + " of " + Wording.plural(report.keys(), "key");
            table.row(what, counted, Share.of(keys, report.keys()).toPercent(1));
        }
    }

    private Table sides() {
        List<String> names = List.of("topology", "epoch", "nodes", "rule", "max/mean", "min/mean");
        List<String> before = side(report.before());
        List<String> after = side(report.after());
        Table table = new Table("WHAT", ">BEFORE", ">AFTER");
        for (int i = 0; i < names.size(); i++) {
            table.row(names.get(i), before.get(i), after.get(i));
        }
        return table;
    }

    private static List<String> side(Side side) {
        return List.of(
                side.name(),
                Long.toString(side.topology().epoch()),
                Wording.count(side.topology().nodes().size()),
                side.topology().rule().type(),
                Wording.ratio(side.balance().maxOverMean()),
                Wording.ratio(side.balance().minOverMean()));
    }
}
