package dev.clockwise.cli.assess.prefix;

import dev.clockwise.mover.traffic.Operation;
import java.util.List;
import java.util.Optional;

/** Judges shard prefixes by the operations and stored keys of a server. Not thread-safe. */
public interface ShardingAnalysis {
    /** Adds a stored key with its Redis type, and the memory of all keys that it represents. */
    void addKey(int database, byte[] name, String type, double bytes);

    void add(Operation operation);

    /**
     * Returns the verdicts, largest first.
     *
     * @param missedKeysReason why the operations may lack keys, in which case no prefix is safe
     */
    List<PrefixRow> rows(Optional<String> missedKeysReason);
}
