package dev.clockwise.mover.traffic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Placement;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.DataType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command, script or transaction, with the keys that it uses. Each command of a script or transaction is also an
 * operation of its own.
 *
 * @param command the lowercase name of the command
 * @param type the type of the keys, if the operation is a single command
 * @param client the address of the client
 * @param keys the keys and channels, with one character per byte; never empty
 */
public record Operation(Kind kind, String command, DataType type, String client, int database, List<String> keys) {
    /** What an operation requires of the placement. */
    public enum Kind {
        /** A command that the router splits by key. */
        SPLIT,
        /** A command whose keys must be together. */
        COMMAND,
        /** A command that may block. */
        BLOCKING,
        /** A script with its declared and undeclared keys. If it declares none, it has the empty, unsharded key. */
        SCRIPT,
        /** A search of one node by a script or by SORT. The last key is the literal start of the pattern. */
        PATTERN,
        /** A transaction without WATCH that only sets strings. */
        SET_BATCH,
        /** A transaction without WATCH that only sets, expires or deletes keys. */
        BATCH,
        /** Any other transaction without WATCH. */
        TRANSACTION,
        /** A transaction with its watched keys. */
        WATCHED,
        /** Some of the keys of an operation that is too large to keep in memory, or was not seen whole. */
        PARTIAL;

        public boolean isBatch() {
            return this == SET_BATCH || this == BATCH;
        }

        /** Returns the reason for which the keys of such an operation must stay together. */
        public String obstacle() {
            return switch (this) {
                case BLOCKING -> "blocking command";
                case PATTERN -> "searched on one node";
                case PARTIAL -> "not fully analyzed";
                case SCRIPT -> "script";
                case SET_BATCH, BATCH, TRANSACTION, WATCHED -> "transaction";
                case SPLIT, COMMAND -> "multi-key command";
            };
        }
    }

    /**
     * Returns whether the operation finds its keys under a placement, whatever the nodes are, with no split
     * transaction.
     */
    public boolean worksUnder(Placement placement) {
        if (kind == Kind.PATTERN) {
            String start = patternStart();

            boolean pinned = affinity(placement, start + "a").equals(affinity(placement, start + "b"));
            boolean coversShardedKeys = affinity(placement, start).isEmpty()
                    && InternalPlacement.of(placement).mayShard(start.getBytes(ISO_8859_1));
            if (!pinned || coversShardedKeys) {
                return false;
            }
        }
        return kind == Kind.SPLIT
                || keys.size() == 1
                || firstSeparateKey(placement).isEmpty();
    }

    /** Returns whether this is a single command that shows how an application uses its keys. */
    public boolean showsUse() {
        return (kind == Kind.SPLIT || kind == Kind.COMMAND || kind == Kind.BLOCKING)
                && !CommandTrait.INSPECTS_KEY.appliesTo(command);
    }

    /** Returns whether the router would split this write, which is atomic on one node. */
    public boolean isSplitWrite(Placement placement) {
        return CommandId.of(command) == CommandId.MSET
                && firstSeparateKey(placement).isPresent();
    }

    public String patternStart() {
        return keys.get(keys.size() - 1);
    }

    private Optional<String> firstSeparateKey(Placement placement) {
        String first = affinity(placement, keys.get(0));
        return keys.stream()
                .filter(key -> !affinity(placement, key).equals(first))
                .findFirst();
    }

    private static String affinity(Placement placement, String key) {
        return new String(InternalPlacement.of(placement).affinity(key.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    /** Describes the operation by a key that a placement separates from the first. Shows no values or ids. */
    public String example(Placement placement) {
        return example(firstSeparateKey(placement).orElse(keys.get(0)));
    }

    /** Describes the operation by the given key and one other. */
    public String example(String key) {
        String name = displayName(command) + " ";
        if (kind == Kind.PATTERN) {
            String start = patternStart();
            return name + (start.isEmpty() ? "" : KeyNames.redact(start)) + "*";
        }
        return Stream.concat(
                        keys.stream()
                                .filter(other -> !other.equals(key) && !other.isEmpty())
                                .limit(1),
                        Stream.of(key))
                .map(KeyNames::redact)
                .collect(Collectors.joining(" ", name, ""));
    }

    static String displayName(String command) {
        return Formatting.abbreviate(command.toUpperCase(Locale.ROOT).replace('|', ' '));
    }
}
