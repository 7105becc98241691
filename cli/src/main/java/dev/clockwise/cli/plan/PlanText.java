package dev.clockwise.cli.plan;

import dev.clockwise.Share;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints a {@link PlanReport} for people: what changes, how much moves, from where to where, which keys go cold. */
final class PlanText {

    private final PlanReport report;
    private final Terminal terminal;

    PlanText(PlanReport report, Terminal terminal) {
        this.report = report;
        this.terminal = terminal;
    }

    void print() {
        changes();
        terminal.line();
        if (report.flows().isEmpty()) {
            boolean addresses = report.changes().ofAddressesOnly();
            terminal.line(Styled.bold(
                    addresses
                            ? "Address change only: no key moves."
                            : report.changesCopies() ? "No key changes its owner." : "No key moves."));
        } else {
            amount();
            terminal.line();
            PlanTables.flows(report).print(terminal);
            terminal.line();
        }
        if (report.arcs() > 0) {
            terminal.line(PlanTables.arcs(report));
        }
        balance(report.before(), report.after());
        copies();
        if (!report.coldKeys().isEmpty()) {
            terminal.line();
            terminal.line(
                    "Cold after the change: " + String.join(", ", report.coldKeys()) + PlanTables.moreCold(report));
        }
    }

    void changes() {
        Side before = report.before();
        Side after = report.after();
        String afterName = report.changes().byOptions() ? "the same, changed as follows" : after.name();
        terminal.line(Styled.bold(before.name()), details(before), " → ", Styled.bold(afterName), details(after));
        report.changes().sentences().forEach(sentence -> terminal.line("  " + sentence));
    }

    private static String details(Side side) {
        return " (epoch " + side.topology().epoch() + ", "
                + Wording.plural(side.topology().nodes().size(), "node") + ")";
    }

    private void amount() {
        Long keys = report.moved().keys();
        String share = report.moved().share().toPercent(1) + " of keys move (" + report.method() + ")";
        String counted = keys == null
                ? ""
                : "; " + Wording.count(keys) + " of " + Wording.plural(report.keys(), "key") + " (counted)";
        terminal.line(Styled.bold(share + counted));
        if (!report.changes().ofRule()) {
            bars();
        }
    }

    /** "ideal 20.0 %, this 21.5 %, modulo 79.7 %", and a bar for each. */
    private void bars() {
        Map<String, Share> shares = new LinkedHashMap<>();
        shares.put("ideal", report.ideal());
        shares.put("this", share(report.moved()));
        if (report.modulo() != null) {
            shares.put("modulo", share(report.modulo()));
        }
        List<String> figures = new ArrayList<>();
        shares.forEach((name, share) -> figures.add(name + " " + share.toPercent(1)));
        String method = report.keys() == 0 ? report.method().toString() : "counted over your keys";
        terminal.line(String.join(", ", figures) + " (" + method + ")");
        shares.forEach((name, share) ->
                terminal.line(String.format(Locale.ROOT, "  %-7s", name), Styled.bar(Bars.of(share.toDouble(), 60))));
    }

    /** The share of the user's keys if they were counted, else of all keys. */
    private Share share(Amount amount) {
        return amount.keys() == null ? amount.share() : Share.of(amount.keys(), report.keys());
    }

    private void balance(Side before, Side after) {
        terminal.line("max/mean " + Wording.ratio(before.balance().maxOverMean()) + " → "
                + Wording.ratio(after.balance().maxOverMean()) + ", min/mean "
                + Wording.ratio(before.balance().minOverMean()) + " → "
                + Wording.ratio(after.balance().minOverMean()));
    }

    private void copies() {
        CopyChange copies = report.copies();
        if (copies != null) {
            terminal.line();
            terminal.line(Styled.bold(PlanTables.copiesTitle(copies)), ": " + PlanTables.copiesInAll(copies));
            PlanTables.copies(copies).print(terminal);
        }
    }
}
