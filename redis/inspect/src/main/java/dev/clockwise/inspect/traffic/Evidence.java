package dev.clockwise.inspect.traffic;

import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What is known about a group of keys. Not thread-safe. */
final class Evidence {

    final BitSet databases = new BitSet();
    double bytes;

    /** The number of commands. One with several keys counts in part for each. */
    double commands;

    boolean hasCollections;
    boolean hasBatches;
    String example = "";

    /** An example of a batch that expires or deletes keys, which is plain only if they are strings. */
    @Nullable
    String untypedBatch;

    @Nullable
    Obstacle obstacle;

    /** Why keys must stay together. */
    record Obstacle(String reason, String example) {}

    void add(Evidence other) {
        databases.or(other.databases);
        bytes += other.bytes;
        commands += other.commands;
        hasCollections |= other.hasCollections;
        hasBatches |= other.hasBatches;
        example = example.isEmpty() ? other.example : example;
        untypedBatch = untypedBatch == null ? other.untypedBatch : untypedBatch;
        obstacle = obstacle == null ? other.obstacle : obstacle;
    }

    void keepTogether(String reason, Supplier<String> cause) {
        if (obstacle == null) {
            obstacle = new Obstacle(reason, cause.get());
        }
    }
}
