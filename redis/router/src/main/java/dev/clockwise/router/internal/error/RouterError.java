package dev.clockwise.router.internal.error;

import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.Refusal;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An error that the router itself returns. It is counted as a rejection if it reaches a client. Create one with
 * {@link ErrorPrefix#error}.
 *
 * @param command the name in the command table, or "unknown"
 * @param discardsTransaction whether the client receives the error as the cause of an EXECABORT
 * @param isOutage whether a client of a single server would see a lost connection in place of this error
 */
public record RouterError(
        ErrorPrefix prefix,
        Reason reason,
        String command,
        Problem problem,
        Remedy remedy,
        boolean discardsTransaction,
        boolean isOutage)
        implements ErrorReply {
    public static final RouterError SYNTAX = ErrorPrefix.ERR.error("syntax error");
    public static final RouterError NOT_AN_INTEGER = ErrorPrefix.ERR.error("value is not an integer or out of range");
    public static final RouterError UNEXPECTED_REPLY = ErrorPrefix.ERR.error(
            Reason.OUTCOME_UNKNOWN, "unexpected reply from a node: the command may have been executed");

    /** Replaces a reply that fitted neither in memory nor in the spool. If it reaches a client's reply queue, that client is disconnected. */
    public static final RouterError REPLY_NOT_STORED = ErrorPrefix.TOOLARGE.error(
            "the router had no room for this reply in memory or in the spool: the command was executed");

    /**
     * What went wrong.
     *
     * @param redacted the text without keys, values or passwords
     * @param keys the keys that the text names; empty if it names none, or also quotes other data
     */
    public record Problem(String text, String redacted, String keys) {}

    /** Returns the error for an invalid command, given the complete text that Redis returns for it. */
    public static RouterError asInRedis(String text) {
        String[] prefixAndProblem = text.split(" ", 2);
        return ErrorPrefix.valueOf(prefixAndProblem[0]).error(Reason.INVALID, prefixAndProblem[1]);
    }

    /** Returns the error for a request that the router does not support. */
    public static RouterError of(Refusal refusal) {
        return ErrorPrefix.ERR.error(Reason.UNSUPPORTED, refusal.problem()).withRemedy(refusal.remedy());
    }

    /** Returns the error that was encoded as this buffer or its duplicate. Returns null for all others, even copies. */
    public static @Nullable RouterError in(ByteBuf reply) {
        ByteBuf original = reply instanceof ErrorBuffer ? reply : reply.unwrap();
        return original instanceof ErrorBuffer buffer && buffer.error instanceof RouterError error ? error : null;
    }

    /** Returns whether a reply is the router's replacement for one that was too large or could not be stored. */
    public static boolean isTooLarge(ByteBuf reply) {
        RouterError error = in(reply);
        return error != null && error.prefix == ErrorPrefix.TOOLARGE;
    }

    /** Appends key names, which operators see only if the configuration allows it, and then {@code rest}. */
    public RouterError withKeys(String keys, String rest) {
        boolean quotesOnlyKeys = problem.text.equals(problem.redacted);
        return withProblem(problem.text + keys + rest, problem.redacted + "…" + rest, quotesOnlyKeys ? keys : "");
    }

    /** Appends a detail in parentheses, which only the client sees because it may quote data, and then {@code rest}. */
    public RouterError withDetail(String detail, String rest) {
        return withProblem(problem.text + " (" + detail + ")" + rest, problem.redacted + " (…)" + rest, "");
    }

    /** Sets what operators see instead of a problem that quotes the client's arguments. */
    public RouterError redactedAs(String redacted) {
        return withProblem(problem.text, redacted, "");
    }

    private RouterError withProblem(String text, String redacted, String keys) {
        return new RouterError(
                prefix, reason, command, new Problem(text, redacted, keys), remedy, discardsTransaction, isOutage);
    }

    /** Sets a remedy that follows a semicolon, or none if the advice is empty. */
    public RouterError withRemedy(String advice) {
        return withRemedy(advice.isEmpty() ? Remedy.NONE : new Remedy("; ", List.of(), advice));
    }

    public RouterError withRemedy(Remedy newRemedy) {
        return new RouterError(prefix, reason, command, problem, newRemedy, discardsTransaction, isOutage);
    }

    /** Sets the command. If that is a harmless probe which is unsupported or denied, the reason changes too. */
    public RouterError withCommand(String name) {
        boolean isProbe =
                (reason == Reason.UNSUPPORTED || reason == Reason.DENIED) && CommandTrait.CLIENT_PROBE.appliesTo(name);
        return new RouterError(
                prefix, isProbe ? Reason.PROBE : reason, name, problem, remedy, discardsTransaction, isOutage);
    }

    public RouterError withReason(Reason newReason) {
        return new RouterError(prefix, newReason, command, problem, remedy, discardsTransaction, isOutage);
    }

    /** Sets whether the cause is an {@linkplain #isOutage outage}. */
    public RouterError withOutage(boolean outage) {
        return new RouterError(prefix, reason, command, problem, remedy, discardsTransaction, outage);
    }

    /** Returns this error as it is counted if the router closes the client's connection instead of sending it. */
    public RouterError asDisconnect() {
        return withReason(Reason.DISCONNECTED);
    }

    @Override
    public RouterError discardingTransaction() {
        return new RouterError(prefix, reason, command, problem, remedy, true, isOutage);
    }

    @Override
    public String text() {
        return (discardsTransaction ? DISCARDED + " " : "") + prefix + " " + problem.text + remedy.separator()
                + remedy.text();
    }

    /** Returns the text for operators, which has no remedy, values or passwords. */
    public String summary(boolean showKeys) {
        return (reason.severity() == Reason.Severity.NOTICE ? "" : prefix + " ")
                + (showKeys && !problem.keys.isEmpty() ? problem.text : problem.redacted);
    }
}
