package dev.clockwise.server.admin.status;

import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One version in the topology's history.
 *
 * @param when null if the document was edited by hand
 * @param state the document's state
 * @param outcome how a move ended with this version; null if none did
 */
public record VersionReport(
        long version,
        @Nullable Instant when,
        String who,
        String command,
        String state,
        int nodes,
        @Nullable MoveState outcome) {

    private static final int MAX_TEXT_LENGTH = 1000;
    private static final Pattern CANCEL_OPTION = Pattern.compile(" --cancel\\b");

    /** Describes a history that starts with its oldest entry. The result starts with the newest. */
    static List<VersionReport> of(List<HistoryEntry> history) {
        List<VersionReport> versions = new ArrayList<>();
        HistoryEntry previous = null;
        for (HistoryEntry entry : history) {
            versions.add(
                    0,
                    new VersionReport(
                            entry.version(),
                            entry.when().orElse(null),
                            Formatting.abbreviateMessage(entry.who(), MAX_TEXT_LENGTH),
                            Formatting.abbreviateMessage(entry.command(), MAX_TEXT_LENGTH),
                            entry.revision().state().word(),
                            entry.revision().topology().nodes().size(),
                            previous == null ? null : outcomeOf(previous.revision(), entry)));
            previous = entry;
        }
        return versions;
    }

    /** A mover that gives up, and a router that ends an overdue hold, both republish the old owners. */
    private static @Nullable MoveState outcomeOf(Revision previous, HistoryEntry entry) {
        if (previous.next().isEmpty()
                || entry.revision().next().isPresent()
                || previous.version() != entry.version() - 1) {
            return null;
        }
        if (entry.revision().completes(previous)) {
            return MoveState.FINISHED;
        }
        return entry.when().isEmpty()
                        || CANCEL_OPTION.matcher(entry.command()).find()
                        || entry.command().endsWith(HistoryEntry.INTERRUPTED_SUFFIX)
                ? MoveState.CANCELLED
                : MoveState.FAILED;
    }

    /** Returns the version that ended the last move, or null if the history has no move or does not have its end. */
    static @Nullable VersionReport lastMoveIn(List<VersionReport> newestFirst) {
        return newestFirst.stream()
                .takeWhile(version -> version.state.equals(Revision.State.PLAIN.word()))
                .filter(version -> version.outcome != null)
                .findFirst()
                .orElse(null);
    }
}
