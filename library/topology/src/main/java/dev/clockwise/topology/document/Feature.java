package dev.clockwise.topology.document;

import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.placement.JumpBackRule;
import dev.clockwise.placement.NativeRule;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A field of the topology document that older releases reject. Each has a feature level. A process announces the
 * highest level that it understands in the names of its connections, as in {@code NAME/f4/ID}. Older releases read the
 * level as part of {@code NAME}.
 *
 * @hidden internal
 */
@SuppressWarnings({"InvalidBlockTag", "ImmutableEnumChecker"
}) // Error Prone does not know @hidden; the predicates are stateless
public enum Feature {
    /** Several Redis databases. */
    DATABASES(1, "databases", topology -> topology.databases() > 1),

    /** Sharding by key prefix. */
    SHARD_PREFIXES(2, ShardingFormat.PREFIXES, topology -> topology.sharding().isPresent()),

    /** A salted key hash. */
    SALT(3, "salt", topology -> NativeRule.saltOf(topology.rule()) != null),

    /** The jumpback placement. */
    JUMPBACK(3, "type: jumpback", topology -> topology.rule() instanceof JumpBackRule),

    /** The dialect of redis-rb 5. */
    REDIS_RB_5(3, "dialect: redis-rb-5", topology -> topology.rule().type().equals("redis-rb-5")),
    /** Keys that follow their hash tags. */
    FOLLOW_TAGS(
            4,
            ShardingFormat.FOLLOW_TAGS,
            topology -> topology.sharding().filter(Sharding::followsTags).isPresent()),
    /** Shard prefixes with spaces, UTF-8 text or binary bytes. */
    NON_ASCII_PREFIXES(
            4,
            ShardingFormat.PREFIXES + " with spaces or non-ASCII bytes",
            topology -> topology.sharding().stream()
                    .flatMap(sharding -> sharding.allPrefixes().stream())
                    .anyMatch(prefix -> !prefix.isPlainAscii()));

    private static final Pattern ANNOUNCED_LEVEL = Pattern.compile(".*/f(\\d{1,9})/[0-9a-f]{8}");

    private final int level;
    private final String field;
    private final Predicate<Topology> isUsed;

    Feature(int level, String field, Predicate<Topology> isUsed) {
        this.level = level;
        this.field = field;
        this.isUsed = isUsed;
    }

    /** Returns the features that only the second topology uses. */
    public static List<Feature> introduced(Topology current, Topology next) {
        return Arrays.stream(values())
                .filter(feature -> feature.isUsed.test(next) && !feature.isUsed.test(current))
                .toList();
    }

    /** Returns a process name that announces the feature level of this release. */
    public static String announce(String name, String processId) {
        return name + "/f"
                + Arrays.stream(values())
                        .mapToInt(feature -> feature.level)
                        .max()
                        .orElse(0) + "/" + processId;
    }

    /** Returns whether the process with this name can read the field. */
    public boolean isSupportedBy(String processName) {
        Matcher announced = ANNOUNCED_LEVEL.matcher(processName);
        return announced.matches() && Integer.parseInt(announced.group(1)) >= level;
    }

    /** Returns whether the router with this name records a rehearsal, which came with {@link #FOLLOW_TAGS}. */
    public static boolean isRehearsingRelease(String processName) {
        return FOLLOW_TAGS.isSupportedBy(processName);
    }

    /** Returns the name of the field in a document, with its value if only that is new. */
    public String field() {
        return field;
    }
}
