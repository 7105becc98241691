package dev.clockwise.cli.plan;

import dev.clockwise.Movement;
import dev.clockwise.Share;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.server.json.Json;
import dev.clockwise.server.page.MovementDiagram;
import dev.clockwise.server.page.PageFiles;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renders a {@link PlanReport} as a self-contained HTML page with a diagram and tables. */
final class PlanPage {

    /** Maximum number of arcs to draw (four per degree). More would be visual noise. */
    private static final int MAX_ARCS = 1_440;

    private final PlanReport report;

    PlanPage(PlanReport report) {
        this.report = report;
    }

    private record PageJson(
            MovementDiagram.Frame frame,
            List<String> changes,
            String keyNoun,
            @Nullable String warning,
            List<Record> tables) {}

    String html(Movement movement) {
        return PageFiles.planHtml(Json.toText(new PageJson(
                new MovementDiagram(movement, MAX_ARCS).frame(),
                report.changes().descriptions(),
                report.unsharded().keyNoun(),
                report.warning(),
                tables().entrySet().stream()
                        .map(table -> table.getValue().toJson(table.getKey()))
                        .toList())));
    }

    private Map<String, TextTable> tables() {
        Map<String, TextTable> tables = new LinkedHashMap<>();
        tables.put("How much moves", movementTable());
        tables.put("Before and after", beforeAfterTable());
        if (!report.flows().isEmpty()) {
            tables.put("Movement between nodes", PlanTables.flowsTable(report));
        }
        tables.put(
                "What changes",
                listTable("CHANGE", report.changes().descriptions()).addNote(PlanTables.addressNote(report)));
        if (report.unsharded().isPresent()) {
            tables.put("Unsharded keys", listTable("EFFECT", report.unsharded().describe()));
        }
        CopyChange copies = report.copies();
        if (copies != null) {
            tables.put(
                    PlanTables.copiesTitle(copies),
                    PlanTables.copiesTable(copies).addNote(PlanTables.copiesSummary(copies)));
        }
        if (!report.movedKeyExamples().isEmpty()) {
            tables.put(
                    "Keys that move",
                    listTable("KEY", report.movedKeyExamples())
                            .addNote(PlanTables.omittedKeysNote(report).strip()));
        }
        return tables;
    }

    private static TextTable listTable(String heading, List<String> lines) {
        TextTable table = new TextTable(heading);
        lines.forEach(table::addRow);
        return table;
    }

    private TextTable movementTable() {
        TextTable table = new TextTable("WHAT", "METHOD", ">SHARE");
        addRows(
                table,
                "this change",
                report.moved().share().toPercent(1),
                report.moved().keys());
        if (!report.changes().ruleChanged()) {
            table.addRow("the ideal", "exact", report.ideal().toPercent(1));
            Amount modulo = report.modulo();
            if (modulo != null) {
                addRows(table, "modulo", modulo.share().toPercent(1), modulo.keys());
            }
        }
        Amount needless = report.needless();
        if (!needless.share().isZero()) {
            addRows(table, "needless", Formatting.percent(needless.share()), needless.keys());
        }
        return table.addNote(PlanTables.arcsSummary(report));
    }

    private void addRows(TextTable table, String label, String percent, @Nullable Long keys) {
        table.addRow(label, report.method().toString(), percent);
        if (keys != null) {
            String counted = "counted: " + Formatting.count(keys) + " of " + Formatting.plural(report.keys(), "key");
            table.addRow(label, counted, Share.of(keys, report.keys()).toPercent(1));
        }
    }

    private TextTable beforeAfterTable() {
        List<String> names = List.of("topology", "epoch", "nodes", "rule", "max/mean", "min/mean");
        List<String> before = column(report.before());
        List<String> after = column(report.after());
        TextTable table = new TextTable("WHAT", ">BEFORE", ">AFTER");
        for (int i = 0; i < names.size(); i++) {
            table.addRow(names.get(i), before.get(i), after.get(i));
        }
        StoredCopies oldCopies = report.before().copies();
        StoredCopies newCopies = report.after().copies();
        if (oldCopies != null && newCopies != null) {
            table.addRow(
                    "max/mean of stored copies",
                    Formatting.ratio(oldCopies.balance().maxOverMean()),
                    Formatting.ratio(newCopies.balance().maxOverMean()));
            table.addRow(
                    "min/mean of stored copies",
                    Formatting.ratio(oldCopies.balance().minOverMean()),
                    Formatting.ratio(newCopies.balance().minOverMean()));
        }
        return table;
    }

    private static List<String> column(Side side) {
        return List.of(
                side.name(),
                Long.toString(side.topology().epoch()),
                Formatting.count(side.topology().nodes().size()),
                side.topology().rule().type(),
                Formatting.ratio(side.balance().maxOverMean()),
                Formatting.ratio(side.balance().minOverMean()));
    }
}
