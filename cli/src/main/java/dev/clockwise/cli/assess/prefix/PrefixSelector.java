package dev.clockwise.cli.assess.prefix;

import dev.clockwise.Sharding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Selects the narrowest safe prefixes of a {@link PrefixTree} that fit in a topology. Not thread-safe. */
final class PrefixSelector {
    private static final double MAX_IDLE_SHARE = 0.1;
    private static final String IDLE = "covers idle keys";

    private final PrefixTree root;
    private final KeyLinks links;

    /** The prefixes that replace those of their groups if that is safe: for a batch, or to save prefixes. */
    private final Set<PrefixTree> widened;

    PrefixSelector(PrefixTree root, KeyLinks links) {
        this.root = root;
        this.links = links;
        this.widened = new HashSet<>(links.batchPrefixes(root));
    }

    /** Returns the verdicts, largest first. */
    List<PrefixRow> select() {
        while (true) {
            List<PrefixRow> rows = rowsOf(root).stream()
                    .filter(row -> !row.databases().isEmpty())
                    .sorted(PrefixRow.LARGEST_FIRST)
                    .toList();
            List<String> sharded = rows.stream()
                    .filter(PrefixRow::sharded)
                    .map(PrefixRow::prefix)
                    .toList();
            if (sharded.size() <= Sharding.MAX_PREFIXES) {
                if (!links.resolveBroken(sharded)) {
                    return rows;
                }
            } else if (!mergeSiblings(sharded)) {
                sharded.stream()
                        .skip(Sharding.MAX_PREFIXES)
                        .forEach(prefix -> root.keepAllTogether(prefix, PrefixRow.OVER_LIMIT, ""));
            }
        }
    }

    /** Tries the nearest parents with the most prefixes, until few enough would remain. Returns false if none is left. */
    private boolean mergeSiblings(List<String> sharded) {
        Map<PrefixTree, Integer> counts = new HashMap<>();
        sharded.forEach(prefix -> root.ancestorsOf(prefix).forEach(parent -> counts.merge(parent, 1, Integer::sum)));
        counts.entrySet()
                .removeIf(
                        entry -> entry.getValue() < 2 || !entry.getKey().hasName() || widened.contains(entry.getKey()));
        List.copyOf(counts.keySet())
                .forEach(parent -> root.ancestorsOf(parent.prefix).forEach(counts::remove));
        List<Map.Entry<PrefixTree, Integer>> parents = new ArrayList<>(counts.entrySet());
        parents.sort(Map.Entry.<PrefixTree, Integer>comparingByValue()
                .reversed()
                .thenComparing(Map.Entry.comparingByKey(Comparator.comparing(parent -> parent.prefix))));
        int remaining = sharded.size();
        for (int i = 0; i < parents.size() && remaining > Sharding.MAX_PREFIXES; i++) {
            widened.add(parents.get(i).getKey());
            remaining -= parents.get(i).getValue() - 1;
        }
        return !parents.isEmpty();
    }

    private List<PrefixRow> rowsOf(PrefixTree node) {
        List<PrefixRow> rows = new ArrayList<>();
        KeyGroupStats rest = new KeyGroupStats();
        rest.add(node.own);
        for (PrefixTree child : node.children.values()) {
            if (node.isGroup(child)) {
                rows.addAll(rowsOf(child));
            } else {
                rest.add(child.total());
            }
        }
        KeyGroupStats total = node.total();
        String untypedBatch = total.untypedBatch;
        if (untypedBatch != null && total.hasCollections) {
            total.keepTogether("transaction", () -> untypedBatch);
        }
        boolean candidate = node.isFollowedByIds() || (node.hasName() && !rows.isEmpty() && widened.contains(node));
        if (candidate && total.commands > 0) {
            findIdleKeys(node, total, rest).ifPresent(idle -> {
                total.keepTogether(IDLE, () -> idle);
                rest.keepTogether(IDLE, () -> idle);
            });
        }
        if (candidate && total.commands > 0 && total.obstacle == null) {
            return List.of(row(node, total, true, total.hasBatches ? "plain batches" : "independent keys"));
        }
        String reason = candidate ? "covers other keys" : node.prefix.isEmpty() ? "no common prefix" : "too few keys";
        if (!rest.databases.isEmpty()) {
            rows.add(row(node, rest, false, reason));
        }
        boolean detailed = node.prefix.isEmpty()
                || rows.stream().anyMatch(PrefixRow::sharded)
                || (rows.size() == 1 && rest.databases.isEmpty());
        return detailed ? rows : List.of(row(node, total, false, reason));
    }

    /** Describes the keys under a prefix that lack evidence. A sample is expected to miss a small group of strings. */
    private static Optional<String> findIdleKeys(PrefixTree node, KeyGroupStats total, KeyGroupStats rest) {
        if (rest.commands == 0 && node.isFollowedByIds()) {
            return Optional.of(node.prefix + "…");
        }
        for (PrefixTree child : node.children.values()) {
            KeyGroupStats group = child.total();
            if (node.isGroup(child)
                    && group.commands == 0
                    && (group.hasCollections || group.bytes > MAX_IDLE_SHARE * total.bytes)) {
                return Optional.of(child.prefix + "…");
            }
        }
        return total.findIdleKeys();
    }

    private static PrefixRow row(PrefixTree node, KeyGroupStats evidence, boolean sharded, String reason) {
        return PrefixRow.of(
                sharded ? node.prefix : node.shownPrefix(),
                evidence,
                sharded,
                evidence.commands == 0 ? "no commands seen" : reason);
    }
}
