package dev.clockwise.jdbc.chaos;

import static dev.clockwise.jdbc.chaos.OrderChange.ABSENT;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The rows that must exist, according to the outcomes that the applications have reported. */
final class Ledger {
    private final Map<Long, Long> revisionsByOrder = new HashMap<>();
    private final Map<Long, Long> countersByUser = new HashMap<>();

    /** At most one for each order, and always that order's last change. */
    private final Set<OrderChange> unknownChanges = new HashSet<>();

    void recordAttempt(OrderChange change) {
        unknownChanges.add(change);
    }

    void recordCommit(OrderChange change) {
        unknownChanges.remove(change);
        apply(change, revisionsByOrder, countersByUser);
    }

    void recordFailure(OrderChange change) {
        unknownChanges.remove(change);
    }

    int unknownOutcomes() {
        return unknownChanges.size();
    }

    /**
     * Describes each stored row that differs from the ledger. A change with an unknown outcome counts as committed if its
     * order shows it, and its user's counter must then show it too.
     */
    List<String> differencesFrom(StoredRows stored) {
        Map<Long, Long> revisions = new HashMap<>(revisionsByOrder);
        Map<Long, Long> counters = new HashMap<>(countersByUser);
        for (OrderChange change : unknownChanges) {
            if (stored.revisionsByOrder().getOrDefault(change.orderId(), ABSENT) == change.to()) {
                apply(change, revisions, counters);
            }
        }
        Tables.USER_IDS.forEach(userId -> counters.putIfAbsent(userId, 0L));
        List<String> differences = compare("the revision of order ", stored.revisionsByOrder(), revisions);
        differences.addAll(compare("the counter of user ", stored.countersByUser(), counters));
        return differences;
    }

    private static void apply(OrderChange change, Map<Long, Long> revisions, Map<Long, Long> counters) {
        revisions.put(change.orderId(), change.to());
        counters.merge(change.userId(), change.amount(), Long::sum);
    }

    private static List<String> compare(String subject, Map<Long, Long> stored, Map<Long, Long> expected) {
        Set<Long> ids = new TreeSet<>(stored.keySet());
        ids.addAll(expected.keySet());
        List<String> differences = new ArrayList<>();
        for (long id : ids) {
            long storedValue = stored.getOrDefault(id, ABSENT);
            long expectedValue = expected.getOrDefault(id, ABSENT);
            if (storedValue != expectedValue) {
                differences.add(subject + id + " is " + describe(storedValue) + ", not " + describe(expectedValue));
            }
        }
        return differences;
    }

    private static String describe(long value) {
        return value == ABSENT ? "absent" : String.valueOf(value);
    }
}
