package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.cli.compare.CompareReport.Unserved;
import dev.clockwise.cli.compare.Row.Counted;
import dev.clockwise.cli.terminal.Panels;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A comparison for people: tables as wide as the screen, what each placement cannot do, and advice. */
final class CompareText {

    private static final String NONE = "–";

    private final CompareReport report;
    private final Terminal terminal;

    CompareText(CompareReport report, Terminal terminal) {
        this.report = report;
        this.terminal = terminal;
    }

    void print() {
        heading();
        terminal.line();
        panels().print(report.rows(), terminal);
        terminal.line();
        legend();
        limits();
        terminal.line();
        terminal.line(Styled.bold("Advice"), ": " + report.advice().sentence() + ".");
    }

    private void heading() {
        Scenario scenario = report.scenario();
        int nodes = scenario.topology().nodes().size();
        terminal.line(
                Styled.bold(report.name()),
                " (epoch " + report.epoch() + ", "
                        + Wording.plural(nodes, "node") + "): "
                        + Wording.plural(report.rows().size(), "placement") + " side by side");
        Node joiner = scenario.joiner();
        String zone = joiner.zone();
        terminal.line("join   of " + Wording.id(joiner) + ", weight "
                + joiner.weight().toPlainString()
                + (zone == null ? "" : ", zone " + zone));
        if (hasLeaves()) {
            terminal.line("leave  of " + scenario.leaver().orElse(eachNode()));
        }
    }

    /** Whether there is a node that can leave others behind. */
    private boolean hasLeaves() {
        return report.scenario().activeNodes() > 1;
    }

    private String eachNode() {
        boolean part = report.rows().stream().anyMatch(row -> isPart(row.leaves()));
        return "each node in turn" + (part ? ", of some where marked °" : "") + ": the mean, and the largest";
    }

    private Panels<Row> panels() {
        Panels<Row> panels = new Panels<>("PLACEMENT", this::name);
        evenness(panels);
        join(panels);
        if (hasLeaves()) {
            leave(panels);
        }
        cost(panels);
        return panels;
    }

    private String name(Row row) {
        return (row.own() ? "* " : "  ") + row.candidate().name();
    }

    private void evenness(Panels<Row> panels) {
        panels.panel()
                .column(">MAX/MEAN", row -> maxOverMean(row))
                .column(">MIN/MEAN", row -> Wording.ratio(row.balance().minOverMean()));
        if (report.keys() != null) {
            panels.column(">KEYS MAX", counted(c -> Wording.ratio(c.balance().maxOverMean())))
                    .column(">MIN", counted(c -> Wording.ratio(c.balance().minOverMean())));
        }
        if (hasLeaves()) {
            panels.column(">AFTER A LOSS", row -> afterLoss(row.losses()));
        }
    }

    private static String maxOverMean(Row row) {
        String mark = row.balance().method() == Method.EXACT ? "" : "~";
        return mark + Wording.ratio(row.maxOverMean());
    }

    private static Function<Row, String> counted(Function<Counted, String> figure) {
        return row -> row.counted() == null ? NONE : figure.apply(row.counted());
    }

    private static String afterLoss(@Nullable Leaves losses) {
        if (losses == null) {
            return NONE;
        }
        String mark = losses.method() == Method.EXACT ? "" : "~";
        return mark + Wording.ratio(losses.leastEven().maxOverMean()) + part(losses);
    }

    /** Marks figures for which not every node was tried. */
    private static String part(Leaves leaves) {
        return isPart(leaves) ? "°" : "";
    }

    private static boolean isPart(@Nullable Leaves leaves) {
        return leaves != null && leaves.each().size() < leaves.nodes();
    }

    private void cost(Panels<Row> panels) {
        panels.panel().column(">MEMORY", row -> Wording.bytes(row.bytes()));
    }

    private void join(Panels<Row> panels) {
        panels.panel()
                .column(">JOIN", join(moves -> percent(moves.moved(), moves.method())))
                .column(">×IDEAL", join(moves -> ratio(moves.overIdeal())))
                .column(">NEEDLESS", join(moves -> Wording.percent(moves.needless())))
                .column(">ARCS", join(CompareText::arcs))
                .column(">SOURCES", join(moves -> Wording.count(moves.partners())));
        if (report.keys() != null) {
            panels.column(">KEYS", counted(c -> c.joined() == null ? NONE : Wording.count(c.joined())));
        }
    }

    private static Function<Row, String> join(Function<NodeMovement, String> figure) {
        return row -> row.join() == null ? NONE : figure.apply(row.join());
    }

    private static String percent(Share share, Method method) {
        return (method == Method.EXACT ? "" : "~") + Wording.percent(share);
    }

    private static String ratio(double ratio) {
        return String.format(Locale.ROOT, ratio < 100 ? "%.2f" : "%.0f", ratio);
    }

    private static String arcs(NodeMovement moves) {
        return moves.arcs() == null ? NONE : Wording.count(moves.arcs());
    }

    private void leave(Panels<Row> panels) {
        panels.panel().column(">LEAVE", leave(leaves -> percent(leaves.meanMoved(), leaves.method()) + part(leaves)));
        if (report.scenario().leaver().isEmpty()) {
            panels.column(
                    ">LARGEST",
                    leave(leaves -> Wording.percent(leaves.largest().moves().moved()) + part(leaves)));
        } else {
            panels.column(
                    ">×IDEAL", leave(leaves -> ratio(leaves.largest().moves().overIdeal())));
        }
        panels.column(">NEEDLESS", leave(leaves -> Wording.percent(leaves.meanNeedless()) + part(leaves)))
                .column(">ARCS", leave(leaves -> arcs(leaves.largest().moves())))
                .column(
                        ">TARGETS",
                        leave(leaves -> Wording.count(leaves.largest().moves().partners())));
    }

    private static Function<Row, String> leave(Function<Leaves, String> figure) {
        return row -> row.leaves() == null ? NONE : figure.apply(row.leaves());
    }

    /** What the marks mean, of those that are there. */
    private void legend() {
        mark("*", "the topology's own", row -> row.own());
        mark("~", "expected by theory, not exact", row -> row.balance().method() != Method.EXACT);
        mark("°", "of some nodes tried, not of each", row -> isPart(row.losses()) || isPart(row.leaves()));
    }

    private void mark(String mark, String meaning, Predicate<Row> has) {
        if (report.rows().stream().anyMatch(has)) {
            terminal.line(mark + " " + meaning);
        }
    }

    private void limits() {
        terminal.line();
        terminal.line(Styled.dim("LIMITS"));
        int width = widest();
        for (Row row : report.rows()) {
            limit(width, row.candidate().name(), row.candidate().limit());
            row.missing().forEach(why -> limit(width, "", why));
        }
        List<Unserved> unserved = report.unserved();
        if (!unserved.isEmpty()) {
            terminal.line();
            terminal.line(Styled.dim("CANNOT SERVE THIS TOPOLOGY"));
            unserved.forEach(each -> limit(width, each.candidate().name(), each.reason()));
        }
    }

    private int widest() {
        return Stream.concat(
                        report.rows().stream().map(Row::candidate),
                        report.unserved().stream().map(Unserved::candidate))
                .mapToInt(candidate -> candidate.name().length())
                .max()
                .orElse(0);
    }

    private void limit(int width, String name, String text) {
        terminal.line("  " + name + " ".repeat(width - name.length()) + "  " + text);
    }
}
