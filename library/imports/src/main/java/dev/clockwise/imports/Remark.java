package dev.clockwise.imports;

import dev.clockwise.topology.text.Wording;

/**
 * Something about a configuration that its topology does not say.
 *
 * @param line the line it stands in
 * @param isWarning whether keys may not be found where the running system has them
 * @param text what, and why
 */
public record Remark(int line, boolean isWarning, String text) {

    /** Escapes the text, because parts of it come from the configuration. */
    public Remark {
        text = Wording.plain(text);
    }

    /** {@code note: …} or {@code warning: …}, on one line. */
    @Override
    public String toString() {
        return (isWarning ? "warning: " : "note: ") + text;
    }
}
