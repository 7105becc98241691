package dev.clockwise.cli.change;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.placement.JumpBackRule;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.placement.NativeRule;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.internal.document.PlacementFormats;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes the differences between two topologies and describes them, such as "cache-4 joined". */
public final class TopologyChanges {

    /** The node fields that every placement supports. */
    private static final Set<String> NODE_FIELDS = Set.of("weight", "zone", "address");

    private static final int MAX_LISTED_CHANGES = 24;

    private final Topology before;
    private final Topology after;
    private final List<Change> allChanges;
    private final boolean fromOptions;

    /**
     * The differences between the two topologies, ignoring the epoch.
     *
     * @param descriptions a shortened, human-readable list of the changes, with notes
     * @param fromOptions whether the new topology came from options such as {@code --add}
     * @param ruleChanged whether the placement rule changes, in which case the ideal and modulo baselines do not apply
     */
    public record Changes(
            List<Change> all,
            List<String> descriptions,
            boolean fromOptions,
            boolean ruleChanged,
            boolean addressesOnly) {}

    /**
     * One difference between the topologies.
     *
     * @param subject the node id, or null for a topology-wide setting
     * @param attribute the kind of change, such as {@code joined}, {@code left} or {@code weight}
     */
    public record Change(
            @Nullable String subject,
            String attribute,
            @Nullable String from,
            @Nullable String to) {}

    public TopologyChanges(NamedTopology before, NamedTopology after) {
        this.before = before.topology();
        this.after = after.topology();
        allChanges = changes(this.before, this.after);
        fromOptions = before.name().equals(after.name()) && !allChanges.isEmpty();
    }

    /**
     * Returns the changes. If {@code willBeWritten} is set, the result includes a note about new nodes without an
     * address.
     */
    public Changes report(boolean willBeWritten) {
        boolean addressesOnly = allChanges.stream().anyMatch(change -> !isRedacted(change))
                && allChanges.stream().allMatch(change -> change.attribute().equals("address"));
        return new Changes(allChanges, describeChanges(willBeWritten), fromOptions, isRuleChange(), addressesOnly);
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
        if (before.databases() != after.databases()) {
            changes.add(new Change(null, "databases", "" + before.databases(), "" + after.databases()));
        }
        addIfChanged(changes, null, "cache", "" + before.isCache(), "" + after.isCache());
        Function<Sharding, String> prefixes = sharding -> sharding.allPrefixes().stream()
                .map(prefix -> prefix.isPlainAscii() ? prefix.toString() : ShardingFormat.quoted(prefix))
                .toList()
                .toString();
        addIfChanged(
                changes,
                null,
                "shardPrefixes",
                before.sharding().map(prefixes).orElse(null),
                after.sharding().map(prefixes).orElse(null));
        addIfChanged(
                changes,
                null,
                "followTags",
                before.sharding()
                        .filter(Sharding::followsTags)
                        .map(sharding -> "true")
                        .orElse(null),
                after.sharding()
                        .filter(Sharding::followsTags)
                        .map(sharding -> "true")
                        .orElse(null));
        addIfChanged(
                changes,
                null,
                "unshardedNode",
                before.sharding().map(Sharding::unshardedNode).orElse(null),
                after.sharding().map(Sharding::unshardedNode).orElse(null));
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
        addIfChanged(
                changes,
                before.id(),
                "weight",
                before.weight().toPlainString(),
                after.weight().toPlainString());
        addIfChanged(changes, before.id(), "zone", before.zone(), after.zone());
        if (!Objects.equals(before.address(), after.address())) {
            changes.add(new Change(before.id(), "address", RedactedAddress.of(before), RedactedAddress.of(after)));
        }
        addIfChanged(
                changes,
                before.id(),
                "points",
                before.points().toString(),
                after.points().toString());
        Set<String> attributes = new TreeSet<>(before.attributes().keySet());
        attributes.addAll(after.attributes().keySet());
        attributes.forEach(
                name -> addIfChanged(changes, before.id(), name, before.attribute(name), after.attribute(name)));
    }

    private static void addIfChanged(
            List<Change> changes, @Nullable String id, String attribute, @Nullable String from, @Nullable String to) {
        if (!Objects.equals(from, to)) {
            changes.add(new Change(id, attribute, from, to));
        }
    }

    /** Returns whether only the parts of an address that are never shown have changed, such as its password. */
    private static boolean isRedacted(Change change) {
        return change.attribute().equals("address") && Objects.equals(change.from(), change.to());
    }

    private boolean isRuleChange() {
        return !before.rule().equals(after.rule());
    }

    /** Returns whether a node field is removed only because the new placement does not use it. */
    private boolean isDroppedByRule(Change change) {
        boolean isUnusedField = change.attribute().equals("points")
                ? after.rule().spaceOfGivenPoints().isEmpty()
                : change.to() == null
                        && change.from() != null
                        && !NODE_FIELDS.contains(change.attribute())
                        && !after.rule().attributes().contains(change.attribute());
        return isRuleChange() && change.subject() != null && isUnusedField;
    }

    /** Returns the name of the document field that lists a node's points under this rule. */
    public static String pointFieldName(PlacementRule rule) {
        return PlacementFormats.pointField(rule).orElse("points");
    }

    private List<String> describeChanges(boolean willBeWritten) {
        if (ClusterReference.isCluster(before) != ClusterReference.isCluster(after)) {
            return List.of(NamedTopology.describeNodes(after) + " replaced " + NamedTopology.describeNodes(before));
        }
        List<String> lines = new ArrayList<>();
        List<Change> listed = allChanges.stream()
                .filter(change -> !isPlannerAssignment(change) && !isDroppedByRule(change))
                .toList();
        Map<String, String> notes = new HashMap<>();
        RenamedNodes.of(before, after).forEach((oldId, id) -> notes.put(id, " (same server as " + oldId + ")"));
        for (Change change : listed.subList(0, Math.min(MAX_LISTED_CHANGES, listed.size()))) {
            lines.add(describe(change) + notes.getOrDefault(change.subject(), ""));
        }
        if (listed.size() > MAX_LISTED_CHANGES) {
            lines.add("… and " + Formatting.plural(listed.size() - MAX_LISTED_CHANGES, "more change"));
        }
        RenamedNodes.includingReusedIds(before, after).entrySet().stream()
                .filter(ids -> !notes.containsKey(ids.getValue()))
                .limit(MAX_LISTED_CHANGES)
                .forEach(ids -> lines.add("note: " + ids.getValue() + " takes over the address of " + ids.getKey()
                        + ", but this plan assumes that each node's data follows its id"));
        addDroppedFieldNotes(lines);
        String salt = NativeRule.saltOf(before.rule());
        if (salt != null && NativeRule.saltOf(after.rule()) == null) {
            lines.add("note: the salt " + Formatting.quoted(salt)
                    + " is removed: to stay independent of other rings, add it to the new placement");
        }
        if ((after.rule() instanceof JumpRule || after.rule() instanceof JumpBackRule)
                && after.nodes().stream()
                                .filter(Node::isActive)
                                .map(Node::weight)
                                .distinct()
                                .count()
                        > 1) {
            lines.add("note: " + after.rule().type() + " ignores weights; use slots or ring for weighted nodes");
        }
        if (willBeWritten && fromOptions) {
            addMissingAddressNote(lines);
        }
        long reassignedNodes = allChanges.stream()
                .filter(change -> isPlannerAssignment(change) && !isDroppedByRule(change))
                .count();
        if (reassignedNodes > 0) {
            boolean isFirstAssignment = before.rule().spaceOfGivenPoints().isEmpty();
            lines.add("the planner assigned" + (isFirstAssignment ? " " : " new ") + pointFieldName(after.rule())
                    + " to " + Formatting.plural(reassignedNodes, "node"));
        }
        if (allChanges.isEmpty()) {
            lines.add("the topologies are identical");
        }
        return lines.stream().map(Formatting::escape).toList();
    }

    /** Adds a note if new nodes lack an address although other nodes have one. */
    private void addMissingAddressNote(List<String> lines) {
        List<Node> nodes = after.nodes().stream()
                .filter(node -> node.address() == null && before.node(node.id()).isEmpty())
                .toList();
        if (nodes.isEmpty() || after.nodes().stream().allMatch(node -> node.address() == null)) {
            return;
        }
        String firstId = Formatting.truncate(nodes.get(0).id(), 60);
        String more = nodes.size() == 1 ? "" : " and " + Formatting.plural(nodes.size() - 1, "other node");
        lines.add("note: " + firstId + more + (nodes.size() == 1 ? " has" : " have")
                + " no address, so clients will connect to " + (nodes.size() == 1 ? "its id" : "their ids")
                + ": set one with --address " + firstId + "=ADDRESS");
    }

    /** Adds a note for each node field that is dropped because the new placement does not use it. */
    private void addDroppedFieldNotes(List<String> lines) {
        Map<String, Integer> nodeCountByField = new TreeMap<>();
        allChanges.stream()
                .filter(this::isDroppedByRule)
                .forEach(change -> nodeCountByField.merge(change.attribute(), 1, Integer::sum));
        String rule = after.rule().type();
        nodeCountByField.forEach((attribute, count) -> {
            String field = attribute.equals("points") ? pointFieldName(before.rule()) : attribute;
            lines.add("note: removed the \"" + field + "\" field from " + Formatting.plural(count, "node")
                    + ", because the " + rule + " placement does not use it");
        });
    }

    /** Returns whether the planner made this change. Such changes are summarized in one line. */
    private boolean isPlannerAssignment(Change change) {
        return fromOptions && change.attribute().equals("points");
    }

    private String describe(Change change) {
        String subject = change.subject() == null ? "topology changed" : Formatting.truncate(change.subject(), 60);
        if (isRedacted(change)) {
            return subject + ": credentials or options of " + change.to() + " changed";
        }
        return switch (change.attribute()) {
            case "joined", "left" -> subject + " " + change.attribute();
            case "points" -> subject + ": " + pointFieldName(after.rule()) + " changed";
            case "rule" -> subject + ": rule " + describeRuleChange(before.rule(), after.rule());
            default -> subject + ": " + change.attribute() + " " + orNone(change.from()) + " → " + orNone(change.to());
        };
    }

    /**
     * Describes a rule change, such as {@code twemproxy-ketama → rendezvous}. If the type is unchanged, shows the
     * options that differ.
     */
    private static String describeRuleChange(PlacementRule from, PlacementRule to) {
        if (!from.type().equals(to.type())) {
            return from.type() + " → " + to.type();
        }
        List<String> oldOptions = PlacementFormats.options(from);
        List<String> newOptions = PlacementFormats.options(to);
        return describeRule(from, oldOptions, newOptions) + " → " + describeRule(to, newOptions, oldOptions);
    }

    private static String describeRule(PlacementRule rule, List<String> options, List<String> others) {
        String differing = String.join(
                ", ",
                options.stream().filter(option -> !others.contains(option)).toList());
        return rule.type() + (differing.isEmpty() ? "" : " with " + differing);
    }

    private static String orNone(@Nullable String value) {
        return value == null ? "none" : value;
    }
}
