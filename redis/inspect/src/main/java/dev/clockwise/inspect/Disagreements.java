package dev.clockwise.inspect;

import dev.clockwise.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Compares the presence records at a node, and reports once of each router that places keys otherwise. Used in one event loop. */
final class Disagreements {
    /** Routers take a change at different moments. After so many seconds it is a fault. */
    static final int LONG_SECONDS = 30;

    private static final int MOST = 10_000;

    private record Pair(long ownVersion, String router, long version) {}

    private final String self;
    private final Consumer<String> log;
    private final Map<Pair, Long> firstSeen = new HashMap<>();
    private final Set<Pair> reported = new HashSet<>();

    Disagreements(String self, Consumer<String> log) {
        this.self = self;
        this.log = log;
    }

    /** Looks at all presence records of one node, this router's among them. */
    void look(Node node, List<Presence> all, long second) {
        List<Presence> plates = all.stream()
                .filter(plate -> !plate.serves().equals(Presence.UNTOLD)
                        && !plate.serves().equals(Presence.CHANGING))
                .toList();
        List<Presence> own =
                plates.stream().filter(plate -> plate.router().equals(self)).toList();
        if (own.isEmpty()) {
            return;
        }
        if (firstSeen.size() > MOST) {
            firstSeen.clear();
            reported.clear();
        }
        long version = own.get(0).version();
        for (Presence other : plates) {
            if (own.stream()
                    .anyMatch(plate -> plate.version() == other.version()
                            && plate.serves().equals(other.serves())
                            && plate.addresses().equals(other.addresses()))) {
                continue;
            }
            Pair pair = new Pair(version, other.router(), other.version());
            long seconds = second - firstSeen.computeIfAbsent(pair, absent -> second);
            if ((other.version() == version || seconds >= LONG_SECONDS) && reported.add(pair)) {
                String what = other.version() == version
                        ? "serves another topology under the same version " + version
                        : "has served version " + other.version() + " for " + seconds
                                + " s, while this router serves version " + version;
                log.accept(
                        "router " + other.router() + " at node " + node.quotedId() + " " + what
                                + ": clients may miss each other's writes; give all routers the same topology, with a higher version");
            }
        }
    }
}
