package dev.clockwise.cli.assess.prefix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Placement;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.traffic.KeyNames;
import dev.clockwise.mover.traffic.Operation;
import dev.clockwise.mover.traffic.Operation.Kind;
import dev.clockwise.wire.internal.command.DataType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Collects the evidence from which a {@link PrefixSelector} proposes shard prefixes, for a placement in which keys
 * follow their hash tags. Such a key is sharded by a prefix of its name or of its tag, so an obstacle applies to both.
 * Not thread-safe.
 */
public final class PrefixAnalysis implements ShardingAnalysis {
    private record Search(String start, String example) {}

    private final Placement fullySharded;
    private final PrefixTree root = new PrefixTree();
    private final KeyLinks links = new KeyLinks();
    private final Map<PrefixTree, Search> searches = new HashMap<>();

    /** The frameworks that were recognized, by the group that contains their keys. */
    private final Map<PrefixTree, String> frameworks = new HashMap<>();

    /** For the group of a key's name, the groups of the tags that such keys follow. */
    private final Map<PrefixTree, Set<PrefixTree>> followedTags = new HashMap<>();

    /** Creates an analysis for a placement that shards every key. */
    public PrefixAnalysis(Placement fullySharded) {
        this.fullySharded = fullySharded;
    }

    /** Returns a key's hash tag, or else the key. */
    private String tagOf(String key) {
        return key.indexOf('{') < 0
                ? key
                : new String(InternalPlacement.of(fullySharded).affinity(key.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    /** Adds a key to its group. If its tag looks like a key name, as in <code>lock:{cart:7}</code>, that is the tag's. */
    private PrefixTree addToGroup(String key, int database) {
        KnownLayout.Match layout = KnownLayout.match(key);
        if (layout != null) {
            frameworks.put(root.locate(layout.prefix()), layout.framework());
        }
        String tag = tagOf(key);
        if (tag.length() == key.length()) {
            return root.add(key, database);
        }
        int end = KeyNames.segmentEnd(tag, 0);
        boolean namesKey = end > 0 && tag.indexOf(':') > 0 && KeyNames.isWord(tag.substring(0, end));
        PrefixTree group = root.add(namesKey ? tag : key, database);
        followedTags
                .computeIfAbsent(root.locate(key), unused -> new HashSet<>())
                .add(root.findTopLevel(tag));
        return group;
    }

    /** Returns the evidence of the groups by which a key could be sharded: that of its name, and that of its tag. */
    private List<KeyGroupStats> evidenceOf(String key) {
        String tag = tagOf(key);
        return tag.length() == key.length()
                ? List.of(root.locate(key).own)
                : List.of(root.locate(key).own, root.locate(tag).own);
    }

    private void keepTogether(String key, String reason, Supplier<String> example) {
        evidenceOf(key).forEach(evidence -> evidence.keepTogether(reason, example));
    }

    @Override
    public void addKey(int database, byte[] name, String type, double bytes) {
        String key = new String(name, ISO_8859_1);
        KeyGroupStats evidence = addToGroup(key, database).own;
        evidence.bytes += bytes;
        addType(evidence, key, DataType.ofKey(type), false, () -> KeyNames.redact(key));
    }

    /** Adds the type of a stored key, or of a command's key, to its group and to the group of its name. */
    private void addType(KeyGroupStats group, String key, DataType type, boolean inCommand, Supplier<String> example) {
        if (type != DataType.PLAIN) {
            for (KeyGroupStats evidence : List.of(group, root.locate(key).own)) {
                evidence.hasCollections = true;
                evidence.hasCollectionCommands |= inCommand;
            }
        }
        if (type == DataType.QUEUE) {
            keepTogether(key, "list or stream", example);
        }
    }

    @Override
    public void add(Operation operation) {
        Kind kind = operation.kind();
        boolean together = operation.worksUnder(fullySharded);
        boolean batch = !together && kind.isBatch();
        boolean unsafe = kind == Kind.BLOCKING || kind == Kind.PATTERN || kind == Kind.PARTIAL || !(together || batch);
        boolean splitWrite = operation.isSplitWrite(fullySharded);
        String firstKey = operation.keys().get(0);
        PrefixTree first = null;
        for (String key : operation.keys()) {
            PrefixTree group = addToGroup(key, operation.database());
            first = first == null ? group : first;
            KeyGroupStats evidence = group.own;
            Supplier<String> example = () -> operation.example(key);
            if (unsafe) {
                keepTogether(key, kind.obstacle(), example);
            } else if (batch) {
                links.addBatch(first, group, example);
                for (KeyGroupStats affected : evidenceOf(key)) {
                    affected.hasBatches = true;
                    if (kind == Kind.BATCH && affected.untypedBatch == null) {
                        affected.untypedBatch = example.get();
                    }
                }
            } else if (kind != Kind.SPLIT && !key.equals(firstKey)) {
                links.addTagged(root.locate(firstKey), root.locate(key), root.find(tagOf(key)), example);
            }
            if (operation.showsUse()) {
                evidence.addCommand(operation, key, splitWrite);
                addType(evidence, key, operation.type(), true, example);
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

    @Override
    public List<PrefixRow> rows(Optional<String> missedKeysReason) {
        frameworks.forEach((group, framework) -> {
            if (!group.prefix.isEmpty()) {
                root.keepAllTogether(group.prefix, "keys of " + framework, KeyNames.redact(group.prefix) + "…");
            }
        });
        searches.forEach(this::keepSearchedKeysTogether);
        missedKeysReason.ifPresent(reason -> root.keepAllTogether("", Kind.PARTIAL.obstacle(), reason));
        return new PrefixSelector(root, links).select();
    }

    private void keepSearchedKeysTogether(PrefixTree node, Search search) {
        node.keepAllTogether(search.start, Kind.PATTERN.obstacle(), search.example);
        followedTags.forEach((group, tags) -> {
            if (group.prefix.startsWith(search.start) || group.equals(node)) {
                tags.stream()
                        .filter(tag -> !tag.prefix.isEmpty())
                        .forEach(tag -> tag.keepAllTogether(tag.prefix, Kind.PATTERN.obstacle(), search.example));
            }
        });
    }
}
