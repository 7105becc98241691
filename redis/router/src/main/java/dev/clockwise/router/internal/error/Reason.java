package dev.clockwise.router.internal.error;

import java.util.Locale;

/** Why the router rejected a command. */
public enum Reason {
    CROSS_NODE(Severity.WARNING, "use a hash tag"),
    CROSS_SLOT(Severity.WARNING, "use a hash tag"),
    DATABASE(Severity.WARNING, "raise the topology's 'databases' setting"),
    DENIED(Severity.WARNING, "stop sending the command, or allow it in the server document"),
    LIMIT(Severity.WARNING, "send less at a time; see docs/reference/limits.md"),
    OVERLOADED(Severity.OUTAGE, "look for a slow node, or reduce the load"),
    UNAVAILABLE(Severity.OUTAGE, "see docs/guides/failures.md"),
    OUTCOME_UNKNOWN(Severity.OUTAGE, "see docs/guides/failures.md"),
    /** The router closed the client's connection in place of an {@link #UNAVAILABLE} or {@link #OUTCOME_UNKNOWN} error. */
    DISCONNECTED(Severity.OUTAGE, "see docs/guides/failures.md"),
    REPLICATION(Severity.OUTAGE, "see docs/reference/replication.md"),
    NO_USERS(Severity.WARNING, "add 'users' to the server document, or remove the client's password"),
    NO_SCRIPT(Severity.WARNING, "load the script with SCRIPT LOAD"),
    AUTH(Severity.ROUTINE, "check the client's user and password"),
    INVALID(Severity.ROUTINE, "correct the command, which Redis would reject too"),
    ABORTED(Severity.ROUTINE, "see the rejection of the queued command"),

    UNSUPPORTED(Severity.WARNING, "see docs/reference/redis-commands.md for what the router supports"),
    /** Replaces {@link #UNSUPPORTED} and {@link #DENIED} for the commands that clients try when they connect. */
    PROBE(Severity.ROUTINE, "none is needed if the client continues"),
    /** The script guard only records, and would have refused the call. */
    RECORDED(Severity.NOTICE, "use a hash tag"),
    /** A function, or a script whose body no router has. */
    UNGUARDED(
            Severity.NOTICE,
            "make sure that it declares all its keys, or send it as a script with EVAL or SCRIPT LOAD");

    /** What a rejection means for an operator, most urgent first. */
    public enum Severity {
        /** The command would work on one Redis, and fails until the application or the configuration changes. */
        WARNING,
        /** The command fails only while a node is down, full or slow. */
        OUTAGE,
        /** Redis would reject the command too, or clients ignore the error. */
        ROUTINE,
        /** The command was served, but a script in it may have missed keys on other nodes. */
        NOTICE
    }

    private final Severity severity;

    private final String defaultRemedy;

    Reason(Severity severity, String defaultRemedy) {
        this.severity = severity;

        this.defaultRemedy = defaultRemedy;
    }

    /** Returns the remedy for errors that state none. */
    public String defaultRemedy() {
        return defaultRemedy;
    }

    public Severity severity() {
        return severity;
    }

    public boolean isWarning() {
        return severity == Severity.WARNING;
    }

    /** Returns the name in metrics, JSON and messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
