package dev.clockwise.cli.status;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.RejectionReport;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Prints a router's rejections: every warning, the latest ones that outages have caused, and the script notices. */
final class RejectionText {
    private static final int MAX_OUTAGES = 5;

    private RejectionText() {}

    static void print(Terminal terminal, FleetStatus cluster) {
        List<RejectionReport> all = cluster.rejectionHistory();
        List<RejectionReport> outages = withSeverity(all, "outage")
                .sorted(Comparator.comparingLong(RejectionReport::secondsAgo))
                .toList();
        Stream.concat(withSeverity(all, "warning"), outages.stream().limit(MAX_OUTAGES))
                .forEach(rejection -> printOne(terminal, rejection));
        if (outages.size() > MAX_OUTAGES) {
            terminal.println("use --json to list " + (outages.size() - MAX_OUTAGES) + " more");
        }
        cluster.scriptNotices().forEach(notice -> printOne(terminal, notice));
    }

    private static Stream<RejectionReport> withSeverity(List<RejectionReport> rejections, String severity) {
        return rejections.stream().filter(rejection -> rejection.severity().equals(severity));
    }

    private static void printOne(Terminal terminal, RejectionReport rejection) {
        long seconds = rejection.secondsAgo();
        boolean isOld = !rejection.recent();
        terminal.println();
        terminal.println((rejection.severity().equals("notice") ? "served: " : "rejected: ")
                + rejection.command() + " (" + rejection.reason() + "), "
                + Formatting.count(rejection.count()) + " in total, last "
                + (isOld ? "at " + rejection.lastAt() : seconds + " s ago"));
        if (isOld && rejection.severity().equals("outage")) {
            return;
        }
        terminal.println("  example from " + rejection.client() + ": " + rejection.example());
        terminal.println("  remedy: " + rejection.remedy());
    }
}
