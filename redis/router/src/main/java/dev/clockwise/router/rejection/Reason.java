package dev.clockwise.router.rejection;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Why the router rejected a command. The first reason that matches the start of the error applies. */
public enum Reason {
    CROSS_NODE(Severity.WARNING, "CROSSNODE|EXECABORT Transaction discarded because its keys", "use a hash tag"),
    CROSS_SLOT(Severity.WARNING, "CROSSSLOT", "use a hash tag"),
    DATABASE(Severity.WARNING, "ERR (DB index|FLUSHDB|keys are watched)", "raise the topology's 'databases' setting"),
    DENIED(Severity.WARNING, "NOPERM", "stop sending the command, or allow it in the server document"),
    LIMIT(
            Severity.WARNING,
            "(KEY)?TOOLARGE|\\w+ this client|ERR Protocol error: (a request must have|the request or reply exceeds)",
            "send less at a time; see docs/reference/limits.md"),
    OVERLOADED(Severity.OUTAGE, "OVERLOADED|ERR too many concurrent", "look for a slow node, or reduce the load"),
    UNAVAILABLE(Severity.OUTAGE, "NODEDOWN|TRYAGAIN|BUSY", "see docs/guides/failures.md"),
    OUTCOME_UNKNOWN(Severity.OUTAGE, "OUTCOMEUNKNOWN|ERR unexpected reply", "see docs/guides/failures.md"),
    REPLICATION(Severity.OUTAGE, "NOREPLICAS|OOM", "see docs/reference/replication.md"),
    NO_USERS(Severity.WARNING, "ERR AUTH", "add 'users' to the server document, or remove the client's password"),
    NO_SCRIPT(Severity.WARNING, "NOSCRIPT", "load the script with SCRIPT LOAD through every router"),
    AUTH(Severity.ROUTINE, "NOAUTH|WRONGPASS", "check the client's user and password"),
    INVALID(
            Severity.ROUTINE,
            "NOPROTO|EXECABORT Transaction discarded because of:|ERR (?i:unknown|wrong number|syntax|invalid|value is"
                    + "|timeout is|protocol|unbalanced|numkeys|(bad )?number of keys|at least 1|client names"
                    + "|can't execute|multi calls|\\w+ (inside|without) multi|this is a redis port|this instance)",
            "correct the command, which Redis would reject too"),
    ABORTED(Severity.ROUTINE, "EXECABORT", "see the rejection of the queued command"),
    /** Matches every other error, so that a new one raises a warning until it is classified. */
    UNSUPPORTED(Severity.WARNING, "", "see docs/reference/redis-commands.md for what the router supports"),
    /** Replaces {@link #UNSUPPORTED} and {@link #DENIED} for the commands that clients try when they connect. */
    PROBE(Severity.ROUTINE, "", "none is needed if the client continues");

    /** What a rejection means for an operator, most urgent first. */
    public enum Severity {
        /** The command would work on one Redis, and fails until the application or the configuration changes. */
        WARNING,
        /** The command fails only while a node is down, full or slow. */
        OUTAGE,
        /** Redis would reject the command too, or clients ignore the error. */
        ROUTINE
    }

    private static final List<Reason> ALL = List.of(values());
    private static final Pattern PROBES = Pattern.compile(
            "hello|info|config\\|get|client\\|(id|setinfo|setname|maint_notifications)|(cluster|command)(\\|.*)?");

    private final Severity severity;
    private final Pattern start;

    /** The remedy for errors that state none. */
    final String defaultRemedy;

    Reason(Severity severity, String start, String defaultRemedy) {
        this.severity = severity;
        this.start = Pattern.compile(start);
        this.defaultRemedy = defaultRemedy;
    }

    static Reason of(String command, String error) {
        Reason reason = ALL.stream()
                .filter(each -> each.start.matcher(error).lookingAt())
                .findFirst()
                .orElseThrow();
        return (reason == UNSUPPORTED || reason == DENIED)
                        && PROBES.matcher(command).matches()
                ? PROBE
                : reason;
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
