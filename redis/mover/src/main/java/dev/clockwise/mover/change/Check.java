package dev.clockwise.mover.change;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A check in two parts, so that its decision can be tested without servers.
 *
 * @param probe reads the facts from the servers and the store, and changes nothing
 * @param rule a pure function from the facts to the problems
 */
record Check<T>(Probe<T> probe, BiFunction<Change, T, List<Problem>> rule) {
    /** Reads facts. A probe that several checks share runs once per survey. */
    interface Probe<T> {
        T read(Change change, ServerSurvey servers);
    }

    /** Returns a check that needs only the documents. */
    static Check<Change> ofDocuments(Function<Change, List<Problem>> rule) {
        return new Check<>((change, servers) -> change, (change, same) -> rule.apply(change));
    }

    List<Problem> run(Change change, ServerSurvey servers) {
        return rule.apply(change, servers.read(probe, change));
    }
}
