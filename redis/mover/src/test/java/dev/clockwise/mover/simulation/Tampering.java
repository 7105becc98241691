package dev.clockwise.mover.simulation;

import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import org.jspecify.annotations.Nullable;

/** The places at which a rule can be taken away from outside. By default nothing is changed. */
interface Tampering {

    /** Whether a command leaves its program. */
    default boolean sends(Wire wire, Command command) {
        return true;
    }

    /** Runs a command at its server, or only gives a reply. */
    default String run(Session session, Command command) {
        return session.run(command);
    }

    /** Whether a tracking connection hears of a changed key, or of a flush if the key is null. */
    default boolean names(Session session, @Nullable String key) {
        return true;
    }

    /** Whether a program learns that its connection is cut. */
    default boolean noticesCut(Wire wire) {
        return true;
    }

    /** Whether a write is sent again behind the back of its client. */
    default boolean sendsAgain(Value reply) {
        return false;
    }

    /** What a program reads in place of a document. */
    default Revision shown(Program program, Revision real) {
        return real;
    }

    /** Whether the store takes a proposal. */
    default boolean accepts(Program program, Revision proposed, boolean versionFits) {
        return versionFits;
    }

    /** What the store keeps in place of a proposal. */
    default Revision stored(Revision proposed) {
        return proposed;
    }

    /** A program has got no answer to its proposal. */
    default void unclearPublish(Program program) {}
}
