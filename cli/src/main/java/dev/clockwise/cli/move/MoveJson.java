package dev.clockwise.cli.move;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.topology.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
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

    void print(TopologyName origin, String end, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(() -> {
                json.text("name", origin.toString()).text("end", end);
                part(json, "plan", plan, Plan::write);
                part(json, "preflight", preflight, MoveJson::writePreflight);
                part(json, "outcome", outcome, MoveJson::writeOutcome);
            });
        }
    }

    static <T> void part(Json json, String name, @Nullable T part, BiConsumer<T, Json> writer) {
        if (part == null) {
            json.nothing(name);
        } else {
            json.object(name, () -> writer.accept(part, json));
        }
    }

    private static void writePreflight(Preflight preflight, Json json) {
        json.number("keys", preflight.keys()).number("bytes", preflight.bytes()).flag("sawAll", preflight.sawAll());
        json.array(
                "bigKeys",
                preflight.bigKeys(),
                big -> json.object(() -> json.key(big.key(), 0, big.key().length)
                        .text("type", big.type())
                        .number("elements", big.elements())
                        .number("bytes", big.bytes())
                        .number("heldMillis", millis(big.copyTime()))));
        json.array(
                "gains",
                preflight.gains(),
                gain -> json.object(() ->
                        json.node("id", gain.node()).number("keys", gain.keys()).number("bytes", gain.bytes())));
        writeFindings(preflight.findings(), json);
    }

    static void writeFindings(List<Finding> findings, Json json) {
        json.array(
                "findings",
                findings,
                finding -> json.object(() -> json.text("level", MoveText.level(finding))
                        .text("name", finding.name())
                        .text("text", finding.text())));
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
