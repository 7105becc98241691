package dev.clockwise.inspect;

import dev.clockwise.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Compares the {@link Presence} records on a node and warns, once per mismatch, about routers that serve a different
 * topology from this one. Confined to one event loop.
 */
final class TopologyMismatchDetector {
    /**
     * Grace period before a version difference is reported, because routers adopt a change at slightly different times.
     */
    static final int GRACE_PERIOD_SECONDS = 30;

    private static final int MAX_TRACKED = 10_000;

    private record Mismatch(long ownVersion, String router, long version) {}

    private final String ownName;
    private final Consumer<String> log;
    private final Map<Mismatch, Long> firstSeenSeconds = new HashMap<>();
    private final Set<Mismatch> reported = new HashSet<>();

    TopologyMismatchDetector(String ownName, Consumer<String> log) {
        this.ownName = ownName;
        this.log = log;
    }

    /** Checks the presence records of one node, which include this router's own. */
    void check(Node node, List<Presence> records, long nowSeconds) {
        List<Presence> stableRecords = records.stream()
                .filter(presence -> !presence.role().equals(Presence.UNREPORTED)
                        && !presence.role().equals(Presence.CHANGING))
                .toList();
        List<Presence> ownRecords = stableRecords.stream()
                .filter(presence -> presence.router().equals(ownName))
                .toList();
        if (ownRecords.isEmpty()) {
            return;
        }
        if (firstSeenSeconds.size() > MAX_TRACKED) {
            firstSeenSeconds.clear();
            reported.clear();
        }
        long version = ownRecords.get(0).version();
        for (Presence other : stableRecords) {
            if (ownRecords.stream()
                    .anyMatch(presence -> presence.version() == other.version()
                            && presence.role().equals(other.role())
                            && presence.hasAddresses(other.addressDigest()))) {
                continue;
            }
            Mismatch mismatch = new Mismatch(version, other.router(), other.version());
            long elapsedSeconds = nowSeconds - firstSeenSeconds.computeIfAbsent(mismatch, unused -> nowSeconds);
            if ((other.version() == version || elapsedSeconds >= GRACE_PERIOD_SECONDS) && reported.add(mismatch)) {
                String description = other.version() == version
                        ? "serves a different topology with the same version " + version
                        : "has served version " + other.version() + " for " + elapsedSeconds
                                + " s, while this router serves version " + version;
                log.accept(
                        "router " + other.router() + " on node " + node.quotedId() + " " + description
                                + ": clients may miss each other's writes; point all routers at the store that has the latest topology");
            }
        }
    }
}
