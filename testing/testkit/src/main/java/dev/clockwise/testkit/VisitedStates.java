package dev.clockwise.testkit;

import dev.clockwise.testkit.KeyHistory.Call;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the states that a {@link LinearizationSearch} has reached.
 *
 * <p>A call with an unknown outcome is <i>optional</i>. A state is redundant if an earlier one differs only in having
 * used fewer optional calls. Without this rule, the search would try every subset of the writes that were in flight
 * during a long outage.
 */
final class VisitedStates {
    private record Key(BitSet requiredCalls, String value) {}

    private final BitSet optionalCalls = new BitSet();
    private final Map<Key, List<BitSet>> usedOptionalCalls = new HashMap<>();

    VisitedStates(List<Call> calls) {
        for (int i = 0; i < calls.size(); i++) {
            optionalCalls.set(i, calls.get(i).end() == KeyHistory.UNKNOWN);
        }
    }

    /** Records the state after the calls with the given indexes. Returns false if it is redundant. */
    boolean add(BitSet linearized, String value) {
        BitSet required = difference(linearized, optionalCalls);
        List<BitSet> earlier = usedOptionalCalls.computeIfAbsent(new Key(required, value), key -> new ArrayList<>());
        BitSet unused = difference(optionalCalls, linearized);
        for (BitSet used : earlier) {
            if (!used.intersects(unused)) {
                return false;
            }
        }
        return earlier.add(difference(linearized, required));
    }

    private static BitSet difference(BitSet bits, BitSet removed) {
        BitSet result = (BitSet) bits.clone();
        result.andNot(removed);
        return result;
    }
}
