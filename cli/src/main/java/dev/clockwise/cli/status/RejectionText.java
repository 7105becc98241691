package dev.clockwise.cli.status;

import static dev.clockwise.server.admin.status.JsonFields.items;
import static dev.clockwise.server.admin.status.JsonFields.number;
import static dev.clockwise.server.admin.status.JsonFields.text;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Prints a router's rejections: every warning, the latest ones that outages have caused, and the script notices. */
final class RejectionText {
    private static final int MAX_OUTAGES = 5;

    private RejectionText() {}

    static void print(Terminal terminal, Mapping cluster) {
        List<Mapping> all = items(cluster, "rejectionHistory");
        List<Mapping> outages = withSeverity(all, "outage")
                .sorted(Comparator.comparingDouble(rejection -> number(rejection, "secondsAgo")))
                .toList();
        Stream.concat(withSeverity(all, "warning"), outages.stream().limit(MAX_OUTAGES))
                .forEach(rejection -> printOne(terminal, rejection));
        if (outages.size() > MAX_OUTAGES) {
            terminal.println("use --json to list " + (outages.size() - MAX_OUTAGES) + " more");
        }
        if (cluster.find("scriptNotices") != null) { // a router of an earlier release has none
            items(cluster, "scriptNotices").forEach(notice -> printOne(terminal, notice));
        }
    }

    private static Stream<Mapping> withSeverity(List<Mapping> rejections, String severity) {
        return rejections.stream()
                .filter(rejection -> text(rejection, "severity").equals(severity));
    }

    private static void printOne(Terminal terminal, Mapping rejection) {
        long seconds = (long) number(rejection, "secondsAgo");
        boolean isOld = text(rejection, "recent").equals("false");
        terminal.println();
        terminal.println((text(rejection, "severity").equals("notice") ? "served: " : "rejected: ")
                + text(rejection, "command") + " (" + text(rejection, "reason") + "), "
                + Formatting.count((long) number(rejection, "count")) + " in total, last "
                + (isOld ? "at " + text(rejection, "lastAt") : seconds + " s ago"));
        if (isOld && text(rejection, "severity").equals("outage")) {
            return;
        }
        terminal.println("  example from " + text(rejection, "client") + ": " + text(rejection, "example"));
        terminal.println("  remedy: " + text(rejection, "remedy"));
    }
}
