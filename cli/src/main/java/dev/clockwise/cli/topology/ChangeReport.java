package dev.clockwise.cli.topology;

import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How {@code apply} or {@code rollback} ended. People have seen the plan before.
 *
 * @param plan null if the store had no topology and no history
 * @param version the version that has the wanted topology; null if the change was not accepted
 * @param notes what was written, for people
 */
record ChangeReport(@Nullable Plan plan, @Nullable Long version, List<String> notes) implements Report {

    @Override
    public void print(Terminal terminal) {
        notes.forEach(terminal::line);
    }

    @Override
    public void write(Json json) {

        json.flag("applied", version != null)
                .count("version", version)
                .array("notes", notes, json::text)
                .objectOrNull("plan", plan, present -> present.write(json));
    }
}
