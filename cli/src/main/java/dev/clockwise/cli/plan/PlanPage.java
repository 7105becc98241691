package dev.clockwise.cli.plan;

import dev.clockwise.Balance;
import dev.clockwise.CopyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Share;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Text;
import dev.clockwise.server.page.Frame;
import dev.clockwise.server.page.PageFiles;
import dev.clockwise.topology.json.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A plan as one HTML file: the frame that is drawn, and the figures of the text in tables. */
final class PlanPage {

    /** Four arcs to a degree. More would look like noise. */
    private static final int MOST_ARCS = 1_440;

    private final Plan plan;
    private final PlanText text;

    PlanPage(Plan plan, PlanText text) {
        this.plan = plan;
        this.text = text;
    }

    String html() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Json json = new Json(out)) {
            json.object(() -> json.object("frame", () -> new Frame(plan.movement(), MOST_ARCS).write(json))
                    .array("changes", text.changes(), json::text)
                    .text("warning", plan.warning())
                    .array(
                            "tables",
                            List.copyOf(tables().entrySet()),
                            table -> json.object(() -> {
                                json.text("title", table.getKey());
                                table.getValue().write(json);
                            })));
        }
        return PageFiles.plan(out.toString(StandardCharsets.UTF_8));
    }

    private Map<String, Table> tables() {
        Map<String, Table> tables = new LinkedHashMap<>();
        tables.put("How much moves", amount());
        tables.put("Before and after", sides());
        if (!plan.movement().flows().isEmpty()) {
            tables.put("From where to where", text.flows());
        }
        tables.put("What changes", list("CHANGE", text.changes()));
        CopyMovement copies = plan.copies();
        if (copies != null) {
            tables.put(PlanText.copiesTitle(copies), PlanText.copies(copies).note(PlanText.copiesInAll(copies)));
        }
        KeyCounts counts = plan.counts();
        if (counts != null && counts.moved() > 0) {
            tables.put(
                    "Cold after the change",
                    list("KEY", counts.examples())
                            .note(PlanText.moreCold(counts).strip()));
        }
        return tables;
    }

    private static Table list(String heading, List<String> lines) {
        Table table = new Table(heading);
        lines.forEach(table::row);
        return table;
    }

    private Table amount() {
        Movement movement = plan.movement();
        KeyCounts counts = plan.counts();
        Table table = new Table("WHAT", "METHOD", ">SHARE");
        table.row("this change", movement.method().toString(), movement.moved().toPercent(1));
        counted(table, "this change", counts == null ? null : counts.moved());
        if (!plan.isRuleChange()) {
            table.row("the ideal", "exact", movement.ideal().toPercent(1));
            Share modulo = plan.modulo();
            if (modulo != null) {
                table.row("modulo", movement.method().toString(), modulo.toPercent(1));
            }
            counted(table, "modulo", counts == null ? null : counts.modulo());
        }
        if (!movement.needless().isZero()) {
            table.row("needless", movement.method().toString(), Text.percent(movement.needless()));
            counted(table, "needless", counts == null ? null : counts.needless());
        }
        return table.note(text.arcs());
    }

    private void counted(Table table, String what, @Nullable Long keys) {
        KeyCounts counts = plan.counts();
        if (counts != null && keys != null) {
            table.row(
                    what,
                    "counted: " + Text.count(keys) + " of " + Text.plural(counts.keys(), "key"),
                    Share.of(keys, counts.keys()).toPercent(1));
        }
    }

    private Table sides() {
        List<String> names = List.of("topology", "epoch", "nodes", "rule", "max/mean", "min/mean");
        List<String> before = side(plan.before(), plan.balanceBefore());
        List<String> after = side(plan.after(), plan.balanceAfter());
        Table table = new Table("WHAT", ">BEFORE", ">AFTER");
        for (int i = 0; i < names.size(); i++) {
            table.row(names.get(i), before.get(i), after.get(i));
        }
        return table;
    }

    private static List<String> side(NamedTopology side, Balance balance) {
        return List.of(
                Text.plain(side.name()),
                Long.toString(side.topology().epoch()),
                Text.count(side.topology().nodes().size()),
                side.topology().rule().type(),
                Text.ratio(balance.maxOverMean().toDouble()),
                Text.ratio(balance.minOverMean().toDouble()));
    }
}
