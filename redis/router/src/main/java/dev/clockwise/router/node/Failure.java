package dev.clockwise.router.node;

/**
 * Why a call has no answer.
 *
 * @param kind what is known of its effect
 * @param text what happened, for people, on one line: the node, its address, the cause, and what helps
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record Failure(Kind kind, String text) {

    /** What is known of a call without an answer. */
    public enum Kind {
        /** It was never sent, because the node cannot be reached. */
        DOWN("NODEDOWN"),
        /** It was never sent, because its time was over before the node was reached. */
        UNREACHED("NODEDOWN"),
        /** It was never sent, because the node runs a script. */
        BUSY("BUSY"),
        /** It was never sent, because too many calls wait. */
        OVERLOADED("OVERLOADED"),
        /** It was not carried out, because its keys began to move while it waited for the node. */
        STALE("TRYAGAIN"),
        /** Its bytes may have left, so that nobody knows whether it was carried out. It is never sent again. */
        UNKNOWN("OUTCOMEUNKNOWN");

        private final String code;

        Kind(String code) {
            this.code = code;
        }

        /** The word that begins the error that a client gets. */
        public String code() {
            return code;
        }
    }

    /** The error that a client gets. */
    public String error() {
        return kind.code() + " " + text;
    }

    /** Returns whether the call was sent, and its node then stayed silent for too long. */
    public boolean isTimeout() {
        return kind == Kind.UNKNOWN && text.contains(Cause.SILENT.text());
    }

    private static final int MOST_SHOWN = 200;

    /** What a node said, for people, on one line, and not too long. */
    public static String shown(String text) {
        String line = text.strip().replaceAll("\\p{Cntrl}+", " ");
        return line.length() > MOST_SHOWN ? line.substring(0, MOST_SHOWN) + "…" : line;
    }
}
