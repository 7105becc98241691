package dev.clockwise.jdbc.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the children's journals into counts, a timeline and a {@link Ledger}. */
final class History {
    private record Entry(Instant time, String text) {}

    private final Instant start = Instant.now();
    private final Map<JournalReader, String> childrenByJournal = new LinkedHashMap<>();
    private final Map<String, Map<Event.Type, Long>> countsByChild = new HashMap<>();
    private final List<Entry> timeline = new ArrayList<>();
    private final Ledger ledger = new Ledger();
    private long handoversWithRows;

    void follow(String child, Path journal) {
        childrenByJournal.put(new JournalReader(journal), child);
    }

    /**
     * Reads what the children have written since the last call.
     *
     * @throws AssertionError if one has reported a violation
     */
    void update() {
        List<String> violations = new ArrayList<>();
        childrenByJournal.forEach((journal, child) -> {
            for (Event event : journal.readNewEvents()) {
                add(child, event);
                if (event.type() == Event.Type.VIOLATION) {
                    violations.add(child + ": " + event.detail());
                }
            }
        });
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.get(0));
        }
    }

    private void add(String child, Event event) {
        countsOf(child).merge(event.type(), 1L, Long::sum);
        switch (event.type()) {
            case ATTEMPTED -> ledger.recordAttempt(OrderChange.parse(event.detail()));
            case ACKNOWLEDGED -> ledger.recordCommit(OrderChange.parse(event.detail()));
            case FAILED -> ledger.recordFailure(OrderChange.parse(event.detail()));
            case READ, QUERIED_EVERY_SHARD, ERROR -> {}
            default -> {
                String summary = event.detail().lines().findFirst().orElse("");
                timeline.add(new Entry(event.time(), "  " + child + " " + event.type() + " " + summary));
            }
        }
        if (event.type() == Event.Type.HANDED_OVER && !event.detail().endsWith(" 0 rows")) {
            handoversWithRows++;
        }
    }

    /** Adds one of the parent's actions to the timeline. */
    void note(String action) {
        timeline.add(new Entry(Instant.now(), action));
    }

    long count(String child, Event.Type type) {
        return countsOf(child).getOrDefault(type, 0L);
    }

    long count(Event.Type type) {
        return countsByChild.values().stream()
                .mapToLong(counts -> counts.getOrDefault(type, 0L))
                .sum();
    }

    long handoversWithRows() {
        return handoversWithRows;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Returns the parent's actions and the movers' events, each with the seconds since the start. */
    String timeline() {
        return timeline.stream()
                .sorted(Comparator.comparing(Entry::time))
                .map(entry -> String.format(
                        Locale.ROOT,
                        "%8.3f %s",
                        Duration.between(start, entry.time()).toMillis() / 1000.0,
                        entry.text()))
                .collect(Collectors.joining("\n"));
    }

    private Map<Event.Type, Long> countsOf(String child) {
        return countsByChild.computeIfAbsent(child, absent -> new EnumMap<>(Event.Type.class));
    }
}
