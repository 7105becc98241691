package dev.clockwise.cli.assess.prefix;

import dev.clockwise.Topology;
import dev.clockwise.mover.traffic.Operation;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What is known about a group of keys. Not thread-safe. */
final class KeyGroupStats {

    final BitSet databases = new BitSet();
    final BitSet databasesWithCommands = new BitSet();
    double bytes;

    /** The number of commands. One with several keys counts in part for each. */
    double commands;

    boolean hasCollections;
    boolean hasCollectionCommands;
    boolean hasBatches;
    boolean hasSplitWrites;
    String example = "";

    /** An example of a batch that expires or deletes keys, which is plain only if they are strings. */
    @Nullable
    String untypedBatch;

    @Nullable
    Obstacle obstacle;

    /** Why keys must stay together. */
    record Obstacle(String reason, String example) {}

    void addDatabase(int database) {
        databases.set(Math.min(database, Topology.MAX_DATABASES));
    }

    /** Counts a command for one of its keys. */
    void addCommand(Operation operation, String key, boolean splitWrite) {
        databasesWithCommands.set(Math.min(operation.database(), Topology.MAX_DATABASES));
        hasSplitWrites |= splitWrite;
        commands += 1.0 / operation.keys().size();
        example = example.isEmpty() ? operation.example(key) : example;
    }

    void add(KeyGroupStats other) {
        databases.or(other.databases);
        databasesWithCommands.or(other.databasesWithCommands);
        hasCollectionCommands |= other.hasCollectionCommands;
        bytes += other.bytes;
        commands += other.commands;
        hasCollections |= other.hasCollections;
        hasBatches |= other.hasBatches;
        hasSplitWrites |= other.hasSplitWrites;
        example = example.isEmpty() ? other.example : example;
        untypedBatch = untypedBatch == null ? other.untypedBatch : untypedBatch;
        obstacle = obstacle == null ? other.obstacle : obstacle;
    }

    /** Describes the keys for whose database or type no command was seen, if there are any. */
    Optional<String> findIdleKeys() {
        return databases.stream()
                .filter(database -> !databasesWithCommands.get(database))
                .mapToObj(database -> "in database " + database)
                .findFirst()
                .or(() -> Optional.of("keys other than strings")
                        .filter(unused -> hasCollections && !hasCollectionCommands));
    }

    void keepTogether(String reason, Supplier<String> cause) {
        if (obstacle == null) {
            obstacle = new Obstacle(reason, cause.get());
        }
    }
}
