package dev.clockwise.cli.move;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.topology.json.Json;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the parts of {@code move --json}. A part that the command has not reached is null. */
final class MoveJson {

    private @Nullable Plan plan;
    private @Nullable Preflight preflight;
    private @Nullable Outcome outcome;

    void add(Plan part) {
        plan = part;
    }

    void add(Preflight part) {
        preflight = part;
    }

    void add(Outcome part) {
        outcome = part;
    }

    boolean hasPlan() {
        return plan != null;
    }

    void write(TopologyName origin, String end, Json json) {
        json.text("name", origin.toString()).text("end", end);
        json.objectOrNull("plan", plan, part -> part.write(json));
        json.objectOrNull("preflight", preflight, part -> writePreflight(part, json));
        json.objectOrNull("outcome", outcome, part -> writeOutcome(part, json));
    }

    private static void writePreflight(Preflight preflight, Json json) {
        json.number("keys", preflight.keys()).number("bytes", preflight.bytes()).flag("sawAll", preflight.sawAll());
        json.objects(
                "bigKeys",
                preflight.bigKeys(),
                big -> json.key(big.key(), 0, big.key().length)
                        .text("type", big.type())
                        .number("elements", big.elements())
                        .number("bytes", big.bytes())
                        .number("heldMillis", millis(big.copyTime())));
        json.objects(
                "gains",
                preflight.gains(),
                gain -> json.node("id", gain.node()).number("keys", gain.keys()).number("bytes", gain.bytes()));
        writeFindings(preflight.findings(), json);
    }

    static void writeFindings(List<Finding> findings, Json json) {
        json.objects(
                "findings",
                findings,
                finding -> json.text("level", MoveText.level(finding))
                        .text("name", finding.name())
                        .text("text", finding.text()));
    }

    private static void writeOutcome(Outcome outcome, Json json) {
        json.number("version", outcome.revision().version())
                .number("storedReplicas", outcome.revision().storedReplicas())
                .text("problem", outcome.problem())
                .flag("originalsKept", outcome.originalsKept())
                .number("keys", outcome.keys())
                .number("bytes", outcome.bytes())
                .number("compared", outcome.compared())
                .number("removed", outcome.removed())
                .number("holdMillis", millis(outcome.hold()))
                .number("pauseMillis", millis(outcome.pause()))
                .number("tookMillis", millis(outcome.took()))
                .number("attempts", outcome.attempts())
                .array("notes", outcome.notes(), json::text);
    }

    private static double millis(Duration time) {
        return Math.round(time.toNanos() / 1e3) / 1e3;
    }
}
