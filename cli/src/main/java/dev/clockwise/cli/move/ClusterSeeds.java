package dev.clockwise.cli.move;

import dev.clockwise.cli.plan.TopologyPublisher;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Chooses the seeds of a cluster URI so that one of them is a member throughout a move. */
final class ClusterSeeds {
    private static final int MAX_ADDED_SEEDS = 3;

    private ClusterSeeds() {}

    /** Returns an action that replaces the cluster URI in a document, and fails if someone else has changed it. */
    static Consumer<String> publisher(TopologyPublisher publisher, TopologySource source, CommandSpec command) {
        AtomicReference<Revision> expected = new AtomicReference<>(source.current());
        return uri -> {
            Revision before = Objects.requireNonNull(expected.get());
            Revision next = before.then(
                    before.topology().with(before.topology().nodes().get(0).withAddress(uri)));
            publisher.publish(before, next, TopologyPublisher.commandLineForHistory(command), message -> {});
            expected.set(next);
        };
    }

    static List<String> of(String uri) {
        return ClusterAddress.parse(uri).seeds();
    }

    /** Returns the seeds to add if none would remain a member. The snapshot must include the seeds. */
    static List<String> missing(String uri, SlotGoal goal, ClusterSnapshot snapshot) {
        boolean seedRemains = of(uri).stream()
                .flatMap(seed -> snapshot.member(seed).stream())
                .anyMatch(member -> !goal.leavers().contains(member.server()));
        return seedRemains
                ? List.of()
                : Stream.concat(snapshot.owners().stream(), goal.joiners().stream())
                        .filter(server -> !goal.leavers().contains(server))
                        .distinct()
                        .limit(MAX_ADDED_SEEDS)
                        .toList();
    }

    /** Returns the URI with other seeds. With {@code verify=seed}, none is removed, because TLS may need its name. */
    static String change(String uri, List<String> added, List<String> removed) {
        List<String> seeds = Stream.concat(of(uri).stream(), added.stream())
                .filter(seed -> !removed.contains(seed) || uri.contains("verify=seed"))
                .distinct()
                .toList();
        return seeds.isEmpty() || seeds.equals(of(uri))
                ? uri
                : uri.replaceFirst("(://(?:.*@)?)[^/?]+", "$1" + Matcher.quoteReplacement(String.join(",", seeds)));
    }
}
