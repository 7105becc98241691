package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.plan.PlanReport.Change;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.PublicAddress;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds what differs between two topologies, and says it in sentences such as "cache-4 joined". */
final class TopologyChanges {

    /** What nodes have under every rule. */
    private static final Set<String> NODE_FIELDS = Set.of("weight", "zone", "address");

    private static final int LISTED = 24;

    private final Topology before;
    private final Topology after;
    private final List<Change> all;
    private final boolean byOptions;

    TopologyChanges(NamedTopology before, NamedTopology after) {
        this.before = before.topology();
        this.after = after.topology();
        all = changes(this.before, this.after);
        byOptions = before.name().equals(after.name()) && !all.isEmpty();
    }

    /** The changes. If the topology after is {@code written} to a file, a note reports missing addresses. */
    PlanReport.Changes report(boolean written) {
        boolean addresses = !all.isEmpty()
                && all.stream().allMatch(change -> change.attribute().equals("address"));
        return new PlanReport.Changes(all, sentences(written), byOptions, isRuleChange(), addresses);
    }

    private static List<Change> changes(Topology before, Topology after) {
        List<Change> changes = new ArrayList<>();
        if (!before.rule().equals(after.rule())) {
            changes.add(new Change(
                    null, "rule", before.rule().toString(), after.rule().toString()));
        }
        if (before.replicas() != after.replicas()) {
            changes.add(new Change(null, "replicas", "" + before.replicas(), "" + after.replicas()));
        }
        for (Node node : before.nodes()) {
            Optional<Node> next = after.node(node.id());
            if (next.isEmpty()) {
                changes.add(new Change(node.id(), "left", null, null));
            } else {
                addDifferences(changes, node, next.get());
            }
        }
        for (Node node : after.nodes()) {
            if (before.node(node.id()).isEmpty()) {
                changes.add(new Change(node.id(), "joined", null, null));
            }
        }
        return changes;
    }

    private static void addDifferences(List<Change> changes, Node before, Node after) {
        add(
                changes,
                before.id(),
                "weight",
                before.weight().toPlainString(),
                after.weight().toPlainString());
        add(changes, before.id(), "zone", before.zone(), after.zone());
        if (!Objects.equals(before.address(), after.address())) {
            changes.add(new Change(before.id(), "address", PublicAddress.of(before), PublicAddress.of(after)));
        }
        add(
                changes,
                before.id(),
                "points",
                before.points().toString(),
                after.points().toString());
        Set<String> attributes = new TreeSet<>(before.attributes().keySet());
        attributes.addAll(after.attributes().keySet());
        attributes.forEach(name -> add(changes, before.id(), name, before.attribute(name), after.attribute(name)));
    }

    private static void add(
            List<Change> changes, String id, String attribute, @Nullable String from, @Nullable String to) {
        if (!Objects.equals(from, to)) {
            changes.add(new Change(id, attribute, from, to));
        }
    }

    private boolean isRuleChange() {
        return !before.rule().equals(after.rule());
    }

    /** Whether a node loses something only because the new rule has no use for it. */
    private boolean isLeftOut(Change change) {
        boolean emptied = change.attribute().equals("points")
                ? after.rule().spaceOfGivenPoints().isEmpty()
                : change.to() == null
                        && change.from() != null
                        && !NODE_FIELDS.contains(change.attribute())
                        && !after.rule().attributes().contains(change.attribute());
        return isRuleChange() && change.subject() != null && emptied;
    }

    /** What a document calls the points of nodes under this rule. */
    static String pointWord(PlacementRule rule) {
        return TopologyDocument.pointField(rule).orElse("points");
    }

    private List<String> sentences(boolean written) {
        List<String> lines = new ArrayList<>();
        List<Change> listed = all.stream()
                .filter(change -> !isByPlanner(change) && !isLeftOut(change))
                .toList();
        for (Change change : listed.subList(0, Math.min(LISTED, listed.size()))) {
            lines.add(words(change));
        }
        if (listed.size() > LISTED) {
            lines.add("… and " + Wording.plural(listed.size() - LISTED, "more change"));
        }
        leftOut(lines);
        if (after.rule() instanceof JumpRule
                && after.nodes().stream()
                                .filter(Node::isActive)
                                .map(Node::weight)
                                .distinct()
                                .count()
                        > 1) {
            lines.add("note: jump ignores weights; slots and ring follow them");
        }
        if (written && byOptions) {
            unaddressed(lines);
        }
        long mapped = all.stream()
                .filter(change -> isByPlanner(change) && !isLeftOut(change))
                .count();
        if (mapped > 0) {
            boolean first = before.rule().spaceOfGivenPoints().isEmpty();
            lines.add("the planner assigned " + Wording.plural(mapped, "node") + (first ? " " : " other ")
                    + pointWord(after.rule()));
        }
        if (all.isEmpty()) {
            lines.add("the topologies are alike");
        }
        return lines.stream().map(Wording::plain).toList();
    }

    /** Reports nodes that join without an address, though other nodes have one. */
    private void unaddressed(List<String> lines) {
        List<Node> nodes = after.nodes().stream()
                .filter(node -> node.address() == null && before.node(node.id()).isEmpty())
                .toList();
        if (nodes.isEmpty() || after.nodes().stream().allMatch(node -> node.address() == null)) {
            return;
        }
        String first = Wording.cut(nodes.get(0).id(), 60);
        String more = nodes.size() == 1 ? "" : " and " + Wording.plural(nodes.size() - 1, "other node");
        lines.add("note: " + first + more + (nodes.size() == 1 ? " has" : " have")
                + " no address, so programs connect to " + (nodes.size() == 1 ? "its id" : "their ids") + ": --address "
                + first + "=ADDRESS gives one");
    }

    /** What nodes lose because the rule after does not ask for it, by what it is. */
    private void leftOut(List<String> lines) {
        Map<String, Integer> nodes = new TreeMap<>();
        all.stream().filter(this::isLeftOut).forEach(change -> nodes.merge(change.attribute(), 1, Integer::sum));
        String rule = after.rule().type();
        nodes.forEach((attribute, count) -> {
            String word = attribute.equals("points") ? pointWord(before.rule()) : attribute;
            lines.add("note: " + word + " of " + Wording.plural(count, "node") + " left out, as " + rule
                    + " does not ask for it");
        });
    }

    /** Whether the planner made this change. Such changes are summed up in one line. */
    private boolean isByPlanner(Change change) {
        return byOptions && change.attribute().equals("points");
    }

    private String words(Change change) {
        String subject = change.subject() == null ? "the topology" : Wording.cut(change.subject(), 60);
        return switch (change.attribute()) {
            case "joined", "left" -> subject + " " + change.attribute();
            case "points" -> subject + ": " + pointWord(after.rule()) + " change";
            case "rule" -> subject + ": rule " + rule(before.rule(), after.rule());
            default -> subject + ": " + change.attribute() + " " + value(change.from()) + " → " + value(change.to());
        };
    }

    /** {@code twemproxy-ketama → rendezvous}; of two of one type also the options that differ. */
    private static String rule(PlacementRule from, PlacementRule to) {
        if (!from.type().equals(to.type())) {
            return from.type() + " → " + to.type();
        }
        List<String> were = TopologyDocument.options(from);
        List<String> are = TopologyDocument.options(to);
        return named(from, were, are) + " → " + named(to, are, were);
    }

    private static String named(PlacementRule rule, List<String> options, List<String> others) {
        String own = String.join(
                ", ",
                options.stream().filter(option -> !others.contains(option)).toList());
        return rule.type() + (own.isEmpty() ? "" : " with " + own);
    }

    private static String value(@Nullable String value) {
        return value == null ? "none" : value;
    }
}
