package dev.clockwise.mover.simulation;

import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import org.jspecify.annotations.Nullable;

/**
 * Hooks in the simulated network, servers and store, through which a test disables a protocol rule without a switch in
 * the production code. The defaults change nothing.
 */
interface ProtocolInterceptor {

    /** Returns whether the command is sent to the server. */
    default boolean shouldSend(SimulatedConnection connection, Command command) {
        return true;
    }

    /** Returns the reply to a command, which an implementation may fake without executing the command. */
    default String execute(ServerSession session, Command command) {
        return session.execute(command);
    }

    /** Returns whether a tracking connection gets the invalidation for a key, or for a flush if the key is null. */
    default boolean shouldInvalidate(ServerSession session, @Nullable String key) {
        return true;
    }

    /** Returns whether an injected connection reset takes effect. */
    default boolean shouldReset(SimulatedConnection connection) {
        return true;
    }

    /** Returns whether to retry a write after this reply, without recording the retry in the key's history. */
    default boolean shouldResend(Value reply) {
        return false;
    }

    /** Returns the revision that the process sees in place of the actual one. */
    default Revision visibleRevision(SimulatedProcess process, Revision actual) {
        return actual;
    }

    /** Returns whether the store accepts a proposal. */
    default boolean shouldAccept(SimulatedProcess process, Revision proposed, boolean versionMatches) {
        return versionMatches;
    }

    /** Returns the revision that the store commits for an accepted proposal. */
    default Revision revisionToStore(Revision proposed) {
        return proposed;
    }

    /** Called when a process's proposal times out. */
    default void onPublishTimeout(SimulatedProcess process) {}
}
