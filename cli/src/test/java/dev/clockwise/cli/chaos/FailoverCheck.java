package dev.clockwise.cli.chaos;

import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks each failover of ring replication against the actual conditions at its time. */
final class FailoverCheck {
    /** How long after a fault a router may still act on it: a connection attempt times out, and the result is published. */
    private static final Duration MAX_EVIDENCE_AGE = Duration.ofSeconds(4);

    /** How long a router must have reached a node before its objection to a failover is certain to be heard. */
    private static final Duration OBJECTION_DELAY = Duration.ofSeconds(12);

    private final Testbed testbed;
    private final Instant start;

    /** Creates the check for an episode that started at the given time. */
    FailoverCheck(Testbed testbed, Instant start) {
        this.testbed = testbed;
        this.start = start;
    }

    /** Returns the violations in consecutive versions of the topology. */
    List<String> check(List<HistoryEntry> history) {
        List<String> violations = new ArrayList<>();
        for (int i = 1; i < history.size(); i++) {
            HistoryEntry entry = history.get(i);
            Optional<Replication> before = history.get(i - 1).revision().replication();
            if (before.isPresent() && entry.command().startsWith("router:")) {
                checkVersion(before.get(), entry, violations);
            }
        }
        return violations;
    }

    private void checkVersion(Replication before, HistoryEntry entry, List<String> violations) {
        Replication after = entry.revision().replication().orElseThrow();
        Instant time = entry.when().orElseThrow();
        for (Member member : after.notInSync()) {
            Machine server = serverOf(entry, member);
            if (!before.member(member.id()).orElseThrow().isInSync() || server.hasStartedBetween(start, time)) {
                continue;
            }
            List<Machine> publishers = testbed.routers.stream()
                    .filter(router -> during(time, MAX_EVIDENCE_AGE)
                            .anyMatch(conditions ->
                                    conditions.reachesStore(router) && !conditions.connects(router, server)))
                    .toList();
            if (publishers.isEmpty()) {
                violations.add("version " + entry.version() + " fails over " + server + " on outdated evidence");
            } else if (after.outages().size() > before.outages().size()) {
                testbed.routers.stream()
                        .filter(other ->
                                publishers.stream().allMatch(publisher -> wasHeard(other, publisher, server, entry)))
                        .forEach(other -> violations.add("version " + entry.version()
                                + " starts an outage without agreement: " + other + " reaches " + server));
            }
        }
    }

    /** Returns whether a router has long reached both the failed server and a server that the publisher reaches. */
    private boolean wasHeard(Machine router, Machine publisher, Machine failed, HistoryEntry entry) {
        return entry.revision().replication().orElseThrow().members().stream()
                .map(member -> serverOf(entry, member))
                .filter(shared -> !shared.hasStartedSince(start))
                .anyMatch(shared -> during(entry.when().orElseThrow(), OBJECTION_DELAY)
                        .filter(conditions -> !conditions.since().isBefore(start))
                        .allMatch(conditions -> conditions.connects(router, failed)
                                && conditions.connects(router, shared)
                                && conditions.connects(publisher, shared)));
    }

    private Machine serverOf(HistoryEntry entry, Member member) {
        return testbed.backend
                .serversOf(entry.revision().topology().node(member.id()).orElseThrow())
                .get(0);
    }

    private Stream<Conditions> during(Instant end, Duration period) {
        return testbed.timeline.during(end.minus(period), end).stream();
    }
}
