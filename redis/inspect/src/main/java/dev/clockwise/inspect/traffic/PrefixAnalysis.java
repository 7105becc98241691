package dev.clockwise.inspect.traffic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.traffic.Operation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Decides from operations and stored keys which prefixes are safe to shard. Not thread-safe. */
public final class PrefixAnalysis {

    private static final int MAX_PREFIXES = 64;
    private static final int MAX_LINKS = 20_000;
    private static final double MAX_IDLE_SHARE = 0.1;
    private static final String IDLE = "covers idle keys";
    private static final String QUEUE = "list or stream";
    private static final Pattern QUEUE_COMMAND = Pattern.compile("(?!lcs)[lx][a-z|]+|rpush.*|rpop.*");
    private static final Pattern COLLECTION_COMMAND = Pattern.compile("(?!set|str|sub)([hsz]|geo).*|.*\\..*");

    /** Tools send these for every key, so they say nothing about the application. */
    private static final Pattern INSPECTION_COMMAND = Pattern.compile("type|p?ttl|dump|(memory|object)\\|.*");

    /**
     * The verdict on the keys with a prefix, except those that have a longer prefix in another row.
     *
     * @param batches whether the keys appear in plain batches
     */
    public record Row(
            String prefix,
            List<Integer> databases,
            double bytes,
            double commands,
            boolean sharded,
            boolean batches,
            String reason,
            String example) {}

    /** Keys that work together only if neither is sharded, or both are: in a batch, under the same prefix. */
    private record Link(PrefixTree first, PrefixTree second, boolean batch) {}

    private record Search(String start, String example) {}

    private final Placement fullySharded;
    private final PrefixTree root = new PrefixTree();
    private final Map<Link, String> links = new LinkedHashMap<>();
    private final Map<PrefixTree, Search> searches = new HashMap<>();
    private final Map<String, String> typeByCommand = new HashMap<>();

    /** The prefixes whose groups one application writes together, so that they can only be sharded as a whole. */
    private final Set<PrefixTree> batchPrefixes = new HashSet<>();

    /** Creates an analysis for a placement that shards every key. */
    public PrefixAnalysis(Placement fullySharded) {
        this.fullySharded = fullySharded;
    }

    /** Adds a stored key with its Redis type, and the memory of all keys that it represents. */
    public void addKey(int database, byte[] name, String type, double bytes) {
        String key = new String(name, ISO_8859_1);
        KeyGroupStats evidence = root.add(key, database).own;
        evidence.bytes += bytes;
        addType(evidence, type, () -> KeyNames.redact(key));
    }

    private static void addType(KeyGroupStats evidence, String type, Supplier<String> example) {
        evidence.hasCollections |= !type.equals("string");
        if (type.equals("list") || type.equals("stream")) {
            evidence.keepTogether(QUEUE, example);
        }
    }

    /** Returns a type that has the same consequences as the command's, or an empty string if it is no evidence. */
    private static String typeOf(String command) {
        if (INSPECTION_COMMAND.matcher(command).matches()) {
            return "";
        }
        return QUEUE_COMMAND.matcher(command).matches()
                ? "list"
                : COLLECTION_COMMAND.matcher(command).matches() ? "hash" : "string";
    }

    public void add(Operation operation) {
        Kind kind = operation.kind();
        boolean together = operation.worksUnder(fullySharded);
        boolean batch = !together && kind.isBatch();
        String reason = switch (kind) {
            case BLOCKING -> "blocking command";
            case PATTERN -> "searched on one node";
            case PARTIAL -> "not fully analyzed";
            case SCRIPT -> together ? null : "script";
            case TRANSACTION, WATCHED -> together ? null : "transaction";
            case SPLIT, COMMAND, SET_BATCH, BATCH -> together || batch ? null : "multi-key command";
        };
        boolean command = kind == Kind.SPLIT || kind == Kind.COMMAND || kind == Kind.BLOCKING;
        String type = command ? typeByCommand.computeIfAbsent(operation.command(), PrefixAnalysis::typeOf) : "";
        PrefixTree first = null;
        for (String key : operation.keys()) {
            PrefixTree node = root.add(key, operation.database());
            first = first == null ? node : first;
            KeyGroupStats evidence = node.own;
            Supplier<String> example = () -> operation.example(key);
            if (reason != null) {
                evidence.keepTogether(reason, example);
            } else if (kind != Kind.SPLIT && !node.equals(first)) {
                addLink(new Link(first, node, batch), example);
            }
            if (!type.isEmpty()) {
                evidence.databasesWithCommands.set(Math.min(operation.database(), Topology.MAX_DATABASES));
                evidence.hasCollectionCommands |= !type.equals("string");
                evidence.commands += 1.0 / operation.keys().size();
                evidence.example = evidence.example.isEmpty() ? example.get() : evidence.example;
                addType(evidence, type, example);
            }
            evidence.hasBatches |= batch;
            if (batch && kind == Kind.BATCH && evidence.untypedBatch == null) {
                evidence.untypedBatch = example.get();
            }
        }
        if (kind == Kind.PATTERN) {
            String start = operation.patternStart();
            PrefixTree node = root.add(start, operation.database());
            searches.merge(
                    node,
                    new Search(start, operation.example(start)),
                    (known, added) -> start.startsWith(known.start) ? known : new Search(node.prefix, known.example));
        }
    }

    private void addLink(Link link, Supplier<String> example) {
        if (links.size() < MAX_LINKS) {
            links.computeIfAbsent(link, unused -> example.get());
        } else if (!links.containsKey(link)) {
            keepTogether(link, example);
        }
    }

    private static void keepTogether(Link link, Supplier<String> example) {
        link.first.own.keepTogether("used with other keys", example);
        link.second.own.keepTogether("used with other keys", example);
    }

    /** Returns the verdicts, largest first. If the analysis has missed keys for some reason, no prefix is safe. */
    public List<Row> rows(Optional<String> missedKeysReason) {
        searches.forEach((node, search) -> keepAllTogether(node, search.start, "searched on one node", search.example));
        missedKeysReason.ifPresent(reason -> keepAllTogether(root, "", "not fully analyzed", reason));
        links.keySet().stream()
                .filter(Link::batch)
                .forEach(link -> batchPrefixes.add(root.commonAncestor(link.first, link.second)));
        while (true) {
            List<Row> rows = new ArrayList<>(rowsOf(root));
            rows.sort(Comparator.comparingDouble(Row::bytes)
                    .thenComparingDouble(Row::commands)
                    .reversed());
            List<String> sharded =
                    rows.stream().filter(Row::sharded).map(Row::prefix).toList();
            if (sharded.size() > MAX_PREFIXES) {
                sharded.stream()
                        .skip(MAX_PREFIXES)
                        .forEach(prefix -> keepAllTogether(root, prefix, "over " + MAX_PREFIXES + " prefixes", ""));
                continue;
            }
            List<Link> broken = links.keySet().stream()
                    .filter(link -> isBroken(link, sharded))
                    .toList();
            if (broken.isEmpty()) {
                return rows;
            }
            for (Link link : broken) {
                String example = Objects.requireNonNull(links.remove(link));
                keepTogether(link, () -> example);
            }
        }
    }

    private static void keepAllTogether(PrefixTree node, String start, String reason, String example) {
        if (node.prefix.startsWith(start)) {
            node.own.keepTogether(reason, () -> example);
        } else if (!start.startsWith(node.prefix)) {
            return;
        }
        node.children.values().forEach(child -> keepAllTogether(child, start, reason, example));
    }

    private static boolean isBroken(Link link, List<String> sharded) {
        Optional<String> first =
                sharded.stream().filter(link.first.prefix::startsWith).findAny();
        Optional<String> second =
                sharded.stream().filter(link.second.prefix::startsWith).findAny();
        return link.batch ? !first.equals(second) : first.isPresent() != second.isPresent();
    }

    private List<Row> rowsOf(PrefixTree node) {
        List<Row> rows = new ArrayList<>();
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
        boolean candidate =
                node.isFollowedByIds() || (node.hasName() && !rows.isEmpty() && batchPrefixes.contains(node));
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
                || rows.stream().anyMatch(Row::sharded)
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

    private static Row row(PrefixTree node, KeyGroupStats evidence, boolean sharded, String reason) {
        KeyGroupStats.Obstacle obstacle = evidence.obstacle;
        return new Row(
                node.prefix,
                evidence.databases.stream().boxed().toList(),
                evidence.bytes,
                evidence.commands,
                sharded,
                evidence.hasBatches,
                obstacle != null ? obstacle.reason() : evidence.commands == 0 ? "no commands seen" : reason,
                obstacle != null ? obstacle.example() : evidence.example);
    }
}
