package dev.clockwise.cli.adopt;

import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;

/** An adoption for people. */
final class AdoptText {

    private AdoptText() {}

    static String proof(AdoptReport report) {
        String method = report.countedKeys() == 0 ? "exact" : Wording.plural(report.countedKeys(), "key") + " counted";
        return "every key keeps its node (" + method + ")";
    }

    static String written(AdoptReport report, Path file) {
        String points = report.points() == 0 ? "" : " of " + Wording.count(report.points()) + " " + report.pointField();
        return "written to " + file.toString() + ": " + report.rule() + points + ", epoch " + report.epoch();
    }
}
