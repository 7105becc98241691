package dev.clockwise.router.node;

/** Why a channel ended, or could not be opened. {@code text} is one line for people. */
record Cause(Kind kind, String text) {
    static final Cause BUSY = new Cause(Kind.BUSY, "it is busy running a script");
    static final Cause SILENT = new Cause(Kind.SILENT, "did not reply in time");

    /** What the router tells apart. */
    enum Kind {
        /** The node is alive, but runs a script. */
        BUSY,
        SILENT,
        /** The node ended it after it was connected. */
        CUT,
        OTHER
    }

    static Cause of(String text) {
        return new Cause(Kind.OTHER, text);
    }
}
