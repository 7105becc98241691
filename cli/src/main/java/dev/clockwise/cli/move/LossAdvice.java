package dev.clockwise.cli.move;

import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.mover.move.LossReport;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains what an operator can do after a cleanup has kept originals that may be the only copies. */
final class LossAdvice {
    private LossAdvice() {}

    /** Returns the lines to print. The report is null if the mover has lost contact before it could find a cause. */
    static List<String> lines(
            @Nullable LossReport report, TopologyLocation location, NodeCredentialOptions credentials) {
        List<String> lines = new ArrayList<>();
        if (report != null) {
            report.counts().forEach(counts -> lines.add("  " + describe(counts)));
        }
        if (report != null && report.isCounted() && report.counts().isEmpty()) {
            lines.add("  the old owners have no originals of the affected keys");
        }
        lines.add("Do not delete anything yet. For the recovery steps, see " + Runbook.NEW_SERVER_LOST_KEYS + ".");
        if (report == null || !report.isCounted()) {
            lines.add("When all servers answer, this command compares them, and deletes nothing after a loss: "
                    + MoveCommandLine.of(location, credentials, "--cancel"));
            return lines;
        }
        if (report.mayBeIntended()) {
            lines.add("If the flush was intended, as when an application clears its cache, this command deletes all"
                    + " originals without a prompt, including " + Formatting.plural(report.onlyCopies(), "key")
                    + " whose content may have no other copy: "
                    + MoveCommandLine.of(location, credentials, "--cancel --force"));
        }
        report.rollbackVersion()
                .ifPresent(version -> lines.add(
                        "The new owners have lost all of their data. If you cannot restore it, a rollback serves the "
                                + Formatting.plural(report.originals(), "remaining original")
                                + " as of the cutover. It hides all later writes to the moved keys, brings back"
                                + " those that clients have deleted since, and does not restore originals that the"
                                + " cleanup has already deleted: "
                                + MoveCommandLine.rollback(location, credentials, version)));
        return lines;
    }

    private static String describe(LossReport.KeyCounts counts) {
        String keys = Formatting.plural(counts.ownerKeys(), "key");
        String missing = Formatting.count(counts.missing());
        return "database " + counts.database() + ": the old owners have "
                + Formatting.plural(counts.originals(), "original") + "; node "
                + counts.owner().quotedId()
                + (counts.isDatabaseLost()
                        ? " has lost this database, and now has " + keys + ": " + missing
                                + " of the originals are missing, and "
                                + Formatting.count(counts.originals() - counts.missing())
                                + " written again, possibly without the old content"
                        : " has " + keys + ", and lacks " + missing + " of the originals");
    }
}
