package dev.clockwise.cli.terminal;

import dev.clockwise.topology.text.Wording;

/** The old name of {@link Wording}. New code uses that class. */
public final class Text extends Wording {

    /** The warning for a topology without an active node. */
    public static final String NO_OWNER = "warning: no node has a weight above 0, so no key has an owner";

    private Text() {}
}
