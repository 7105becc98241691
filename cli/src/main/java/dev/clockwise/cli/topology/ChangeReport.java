package dev.clockwise.cli.topology;

import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.Terminal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code apply} or {@code rollback}. In text mode, the plan has already been printed.
 *
 * @param plan the plan; null if the store had neither a topology nor a history, or was behind the servers
 * @param version the version that contains the target topology; null if the change was not confirmed
 * @param notes messages that describe what was written
 */
record ChangeReport(@Nullable ChangePlan plan, @Nullable Long version, List<String> notes) implements Report {

    @Override
    public void print(Terminal terminal) {
        notes.forEach(terminal::println);
    }

    private record Document(
            boolean applied,
            @Nullable Long version,
            List<String> notes,
            @Nullable Record plan) {}

    @Override
    public Record toJson() {
        return new Document(version != null, version, notes, plan == null ? null : plan.toJson());
    }
}
