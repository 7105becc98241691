package dev.clockwise.cli.recover;

import dev.clockwise.Method;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.mover.move.Loss;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.topology.json.Json;
import org.jspecify.annotations.Nullable;

/** Prints the one document of {@code recover --json}. */
final class RecoverJson {

    private RecoverJson() {}

    /** {@code outcome} is null if no recovery has begun. */
    static void write(TopologyName store, String end, Loss loss, @Nullable Outcome outcome, Json json) {
        json.text("name", store.toString()).text("end", end).object("loss", () -> write(loss, json));
        json.objectOrNull("outcome", outcome, present -> write(present, json));
    }

    private static void write(Loss loss, Json json) {
        json.number("affected", loss.affected())
                .number("gone", loss.gone())
                .number("outdated", loss.outdated())
                .number("restarted", loss.restarted())
                .text("method", Method.COUNTED.toString())
                .array("members", loss.members(), member -> SyncState.write(member, json));
    }

    private static void write(Outcome outcome, Json json) {
        json.number("version", outcome.revision().version())
                .text("problem", outcome.problem())
                .number("keys", outcome.keys())
                .number("bytes", outcome.bytes())
                .number("tookMillis", outcome.took().toMillis())
                .array("notes", outcome.notes(), json::text);
    }
}
