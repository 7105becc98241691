package dev.clockwise.topology;

import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.List;

/** A change that was refused because another one came first. It carries what the others published. Immutable. */
public final class VersionConflictException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final long expected;
    private final transient Revision actual;
    private final transient List<HistoryEntry> since;

    /** A refusal by the source with that name. */
    public VersionConflictException(String source, long expected, Revision actual, List<HistoryEntry> since) {
        super(Wording.plain(source) + ": the topology must be at version " + expected
                + " for this change (was at version " + actual.version() + author(since)
                + "): read it again and decide anew; nothing was changed");
        this.expected = expected;
        this.actual = actual;
        this.since = List.copyOf(since);
    }

    private static String author(List<HistoryEntry> since) {
        if (since.isEmpty()) {
            return "";
        }
        HistoryEntry last = since.get(since.size() - 1);
        return ", by " + last.who() + ": " + last.command();
    }

    /** The version that the change was meant for. */
    public long expected() {
        return expected;
    }

    /** What the store held instead. */
    public Revision actual() {
        return actual;
    }

    /** What was published after the expected version, oldest first, as far as the history reports it. */
    public List<HistoryEntry> since() {
        return since;
    }
}
