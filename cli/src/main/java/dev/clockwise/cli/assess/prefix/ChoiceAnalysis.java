package dev.clockwise.cli.assess.prefix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.traffic.KeyNames;
import dev.clockwise.mover.traffic.Operation;
import dev.clockwise.mover.traffic.Operation.Kind;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Judges a placement that the user has chosen. A prefix is safe if commands have used it and no operation would
 * fail, so a list is no obstacle. Not thread-safe.
 */
public final class ChoiceAnalysis implements ShardingAnalysis {
    private static final int MAX_SEARCHES = 1_000;

    private final Placement placement;
    private final boolean shardsAll;

    /** The evidence by prefix. The empty prefix has the unsharded keys, or all keys if there are none. */
    private final Map<String, KeyGroupStats> groups = new LinkedHashMap<>();

    /** For each shard prefix, the longest common prefix of the keys that it shards through their hash tags. */
    private final Map<KeyGroupStats, String> followerStarts = new HashMap<>();

    /**
     * An example of each key pattern, such as that of KEYS in a script, by the text before its first wildcard. Patterns
     * beyond {@link #MAX_SEARCHES} are stored under the empty text, which matches every key.
     */
    private final Map<String, String> searches = new HashMap<>();

    public ChoiceAnalysis(Placement placement) {
        this.placement = placement;
        this.shardsAll = placement.topology().sharding().isEmpty();
        placement
                .topology()
                .sharding()
                .ifPresent(sharding -> sharding.allPrefixes().forEach(this::groupOf));
        groups.put("", new KeyGroupStats());
    }

    private KeyGroupStats groupOf(ShardPrefix prefix) {
        return groups.computeIfAbsent(new String(prefix.bytes(), ISO_8859_1), unused -> new KeyGroupStats());
    }

    /** Returns the groups of all prefixes that shard a key. The last one counts the key. */
    private List<KeyGroupStats> groupsOf(String key, int database) {
        List<ShardPrefix> prefixes = InternalPlacement.of(placement).shardPrefixesOf(key.getBytes(ISO_8859_1));
        List<KeyGroupStats> found = prefixes.isEmpty()
                ? List.of(groups.computeIfAbsent("", unused -> new KeyGroupStats()))
                : prefixes.stream().map(this::groupOf).toList();
        for (ShardPrefix prefix : prefixes) {
            if (!prefix.isPrefixOf(key.getBytes(ISO_8859_1))) {
                followerStarts.merge(groupOf(prefix), key, ChoiceAnalysis::commonStart);
            }
        }
        KnownLayout.Match layout = KnownLayout.match(key);
        for (KeyGroupStats group : found) {
            group.addDatabase(database);
            if (layout != null && !hasHashTag(key)) {
                group.keepTogether("keys of " + layout.framework(), () -> KeyNames.redact(key));
            }
        }
        return found;
    }

    private static String commonStart(String first, String second) {
        int mismatch = Arrays.mismatch(first.toCharArray(), second.toCharArray());
        return mismatch < 0 ? first : first.substring(0, mismatch);
    }

    private boolean hasHashTag(String key) {
        return placement
                        .advanced()
                        .keyHash()
                        .hashedPart(key.getBytes(ISO_8859_1), 0, key.length())
                        .length()
                < key.length();
    }

    @Override
    public void addKey(int database, byte[] name, String type, double bytes) {
        List<KeyGroupStats> found = groupsOf(new String(name, ISO_8859_1), database);
        found.get(found.size() - 1).bytes += bytes;
    }

    @Override
    public void add(Operation operation) {
        boolean works = operation.worksUnder(placement);
        boolean batch = !works && operation.kind().isBatch() && hasOnePrefix(operation);
        boolean splitWrite = operation.isSplitWrite(placement);
        boolean fails = operation.kind() == Kind.PARTIAL || !(works || batch);
        for (String key : operation.keys()) {
            List<KeyGroupStats> found = groupsOf(key, operation.database());
            for (KeyGroupStats group : found) {
                group.hasBatches |= batch;
                if (fails) {
                    group.keepTogether(operation.kind().obstacle(), () -> operation.example(placement));
                }
            }
            if (operation.showsUse()) {
                found.get(found.size() - 1).addCommand(operation, key, splitWrite);
            }
        }
        if (operation.kind() == Kind.PATTERN) {
            String start = operation.patternStart();
            String example = operation.example(placement);
            if (fails) {
                InternalPlacement.of(placement).shardPrefixesUnder(start.getBytes(ISO_8859_1)).stream()
                        .map(this::groupOf)
                        .forEach(group -> group.keepTogether(Kind.PATTERN.obstacle(), () -> example));
            } else if (!InternalPlacement.of(placement).mayShard(start.getBytes(ISO_8859_1))) {
                searches.putIfAbsent(searches.size() < MAX_SEARCHES ? start : "", example);
            }
        }
    }

    private boolean hasOnePrefix(Operation operation) {
        return operation.keys().stream()
                        .map(key -> InternalPlacement.of(placement).shardPrefixesOf(key.getBytes(ISO_8859_1)))
                        .distinct()
                        .count()
                == 1;
    }

    @Override
    public List<PrefixRow> rows(Optional<String> missedKeysReason) {
        followerStarts.forEach((group, followers) -> searches.forEach((start, example) -> {
            if (start.startsWith(followers) || followers.startsWith(start)) {
                group.keepTogether(Kind.PATTERN.obstacle(), () -> example);
            }
        }));
        return groups.entrySet().stream()
                .filter(group ->
                        isChosen(group.getKey()) || !group.getValue().databases.isEmpty())
                .map(group -> row(group.getKey(), group.getValue(), missedKeysReason))
                .sorted(PrefixRow.LARGEST_FIRST)
                .toList();
    }

    private boolean isChosen(String prefix) {
        return shardsAll || !prefix.isEmpty();
    }

    private PrefixRow row(String prefix, KeyGroupStats group, Optional<String> missedKeysReason) {
        if (!isChosen(prefix)) {
            group.obstacle = null;
            return PrefixRow.of(prefix, group, false, "not chosen");
        }
        missedKeysReason.ifPresent(reason -> group.keepTogether(Kind.PARTIAL.obstacle(), () -> reason));
        if (group.databases.isEmpty()) {
            return PrefixRow.of(prefix, group, false, "matches no key");
        }
        String reason =
                group.commands == 0 ? "no commands seen" : group.hasBatches ? "plain batches" : "nothing would fail";
        return PrefixRow.of(prefix, group, group.obstacle == null && group.commands > 0, reason);
    }
}
