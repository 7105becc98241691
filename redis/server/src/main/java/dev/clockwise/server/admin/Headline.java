package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.server.admin.FleetFacts.Row;
import dev.clockwise.server.hot.KeyLoad;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One thing that an operator should know about a cluster, in words.
 *
 * @param kind a word for programs
 * @param since when it began; null if that is unknown
 * @param command what helps; empty if no command does
 */
record Headline(
        Level level,
        String kind,
        String title,
        String text,
        @Nullable Instant since,
        String command) {

    private static final int LONGEST_ID = 28;

    enum Level {
        /** Commands fail. */
        FAILING,
        /** All is served, but something needs attention. */
        WARNING,
        /** A planned change, or a repair, is under way. */
        WORKING,
        WELL
    }

    /** All that holds, the most urgent first. There is at least one. */
    static List<Headline> of(FleetFacts fleet) {
        List<Headline> all = Stream.concat(
                        HealthHeadlines.of(fleet).stream(),
                        Stream.of(move(fleet), suspect(fleet), errors(fleet), hot(fleet))
                                .flatMap(Optional::stream))
                .sorted(Comparator.comparing(Headline::level))
                .toList();
        return all.isEmpty() ? List.of(well(fleet)) : all;
    }

    /** A verb with the option that names the cluster's topology. */
    static String command(ServedCluster cluster, String verb) {
        String name = cluster.source() instanceof FixedTopologySource
                ? "TOPOLOGY"
                : cluster.source().name();
        boolean isFile = !(cluster.source() instanceof FixedTopologySource) && !name.contains("://");
        return "clockwise " + verb + " -t "
                + Wording.shell(isFile ? Path.of(name).toAbsolutePath().toString() : name);
    }

    /** Returns matching nodes for which the health model has no headline. */
    private static List<Row> rows(FleetFacts fleet, Predicate<Row> which) {
        return fleet.rows().stream()
                .filter(row -> row.node().isActive())
                .filter(which)
                .filter(row -> fleet.faultOf(row).isEmpty())
                .toList();
    }

    private static String id(Node node) {
        return Wording.cut(Wording.plain(node.id()), LONGEST_ID);
    }

    static String who(List<Row> rows, String singular, String plural) {
        return who(rows.get(0).node(), rows.size(), singular, plural);
    }

    /** Returns a sentence about one node by its id, or about several by their count. */
    static String who(Node first, int count, String singular, String plural) {
        return count == 1 ? id(first) + " " + singular : Wording.count(count) + " nodes " + plural;
    }

    private static String cause(Row row) {
        String why = Wording.cut(row.facts().status().why(), 110);
        return "Cause: " + why + ". ";
    }

    private static Optional<Headline> move(FleetFacts fleet) {
        if (!fleet.isMoving()) {
            return Optional.empty();
        }
        Flows flows = fleet.flows();
        String step = fleet.report().map(MoveReport::step).orElse("");
        String title = flows != null && flows.moved() > 0
                ? Wording.percent(flows.moved()) + " of keys are moving."
                : step.equals("remove") ? "A move is cleaning up." : "A move is under way.";
        String text = fleet.table().isCluster()
                ? "The cluster serves each slot while it moves."
                : fleet.table().isMoving()
                        ? "The old owners serve until the switch."
                        : step.equals("remove")
                                ? "All keys are served by their owners. Leftover copies are being deleted."
                                : "All keys are served.";
        return Optional.of(new Headline(
                Level.WORKING,
                "move",
                title,
                fleet.lacksMover()
                        ? text + " No mover reports its progress. If it has died, run it again or cancel."
                        : text,
                null,
                fleet.lacksMover() ? command(fleet.cluster(), "move") + " --cancel" : ""));
    }

    private static Optional<Headline> suspect(FleetFacts fleet) {
        List<Row> suspects = rows(fleet, row -> row.facts().status().state() != NodeState.UP);
        return suspects.stream()
                .findFirst()
                .map(first -> new Headline(
                        Level.WARNING,
                        "suspect",
                        who(suspects, "has failed a check.", "have failed a check."),
                        cause(first)
                                + (first.isDown()
                                        ? "It accepts connections again."
                                        : "It counts as down after "
                                                + fleet.cluster()
                                                        .fleet()
                                                        .options()
                                                        .checks()
                                                        .bad() + " in a row."),
                        first.figures().since(),
                        ""));
    }

    private static Optional<Headline> errors(FleetFacts fleet) {
        List<Row> erring = rows(fleet, Row::isErring);
        return erring.stream()
                .findFirst()
                .map(first -> new Headline(
                        Level.WARNING,
                        "errors",
                        who(erring, "has recent errors.", "have recent errors."),
                        Wording.percent(Math.min(
                                        1,
                                        first.figures().errorRate()
                                                / first.figures().rate())) + " of the commands at " + id(first.node())
                                + " failed in the last " + NodeHistory.WINDOW
                                + " s. If that continues, see INFO errorstats there.",
                        null,
                        ""));
    }

    private static Optional<Headline> hot(FleetFacts fleet) {
        return fleet.keys().stream()
                .filter(key -> key.load().hotFor() != null && !key.cached())
                .findFirst()
                .map(key -> new Headline(
                        Level.WARNING,
                        "hot",
                        "A hot key is " + Wording.percent(key.load().partOfNode()) + " of "
                                + Wording.cut(Wording.plain(key.load().node()), LONGEST_ID) + "’s load.",
                        key.load().remedy() == KeyLoad.Remedy.NEAR_CACHE
                                ? "No weight spreads one key. It is mostly read, so the near cache would answer it."
                                : "No weight spreads one key. Let your application spread it over sub-keys.",
                        Instant.now().minus(Objects.requireNonNull(key.load().hotFor())),
                        ""));
    }

    private static Headline well(FleetFacts fleet) {
        int nodes = fleet.table().active().size();
        int replicas = fleet.table().revision().storedReplicas();

        return new Headline(
                Level.WELL,
                "well",
                "All is well.",
                (nodes == 1 ? "The one node answers" : "All " + Wording.count(nodes) + " nodes answer")
                        + (replicas > 1 ? ", and each key has " + replicas + " copies in sync." : "."),
                null,
                "");
    }
}
