package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.ShardingKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * SQL databases that share the rows of some tables by key.
 *
 * <pre>{@code
 * Shards shards = Shards.open(Map.of("db-1", first, "db-2", second, "db-3", third));
 * shards.inTransaction(userId, connection -> placeOrder(connection, userId));
 * shards.reshard(Map.of("db-1", 1, "db-2", 1, "db-3", 1)).run();
 * }</pre>
 *
 * <p>{@link ShardSchema} prepares the databases once. Any number of processes can then use and reshard them, with no
 * coordination other than the databases' locks. SQL is not parsed, and no transaction spans shards.
 *
 * <p>Thread-safe. It starts no threads, and needs no closing: the data sources remain the caller's, and should be pools.
 */
public final class Shards {

    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final ShardedDataSource dataSource;
    private final Fleet fleet;

    Shards(SlotRouter router, Duration timeout) {
        dataSource = new ShardedDataSource(router, timeout);
        fleet = router.fleet();
    }

    /**
     * Opens databases that have been {@linkplain ShardSchema#adopt adopted}. All of them must be reachable.
     *
     * @param dataSources every shard by its ID. It may also have databases that are not shards yet, or no longer
     * @throws ShardingException if a shard is missing, swapped, or restored from before a resharding
     * @throws IllegalArgumentException unless each ID has 1 to 64 letters, digits, dots, hyphens or underscores
     */
    public static Shards open(Map<String, ? extends DataSource> dataSources) throws SQLException {
        return new Shards(new SlotRouter(new Fleet(dataSources)), DEFAULT_TIMEOUT);
    }

    /**
     * Returns a view of these shards with another limit on how long a call waits for a moving slot, and a resharding for
     * progress. The default is 30 seconds.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public Shards withTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must not be negative (was " + timeout + ")");
        }
        return new Shards(dataSource.router(), timeout);
    }

    /**
     * Runs a transaction at the shard that owns a key. It commits if the work returns, and rolls back if the work throws.
     * The work runs once, and its first statement waits while the key's slot moves. It must not close the connection.
     *
     * <p>The statements should use only that key's rows, and unsharded tables. The isolation level is the data source's,
     * unless the work sets another before its first statement.
     *
     * @param key the value of the key columns: an integer, a {@code UUID} or a {@code String}
     * @throws SQLTransientException if the slot is still moving after the {@linkplain #withTimeout timeout}
     * @throws ShardingException if the key has the wrong type, or this process has no data source for its shard
     */
    public <T extends @Nullable Object> T inTransaction(Object key, TransactionWork<T> work) throws SQLException {
        Objects.requireNonNull(key, "the key is null");
        try (Connection connection = dataSource.connect(new ShardedDataSource.Key(() -> key), false)) {
            T result = work.run(connection);
            connection.commit();
            return result;
        }
    }

    /**
     * Runs a read-only transaction at each shard that owns slots, one after another. Each row of the sharded tables is
     * visible in exactly one of them, even during a resharding. The shards' snapshots are not from the same instant.
     *
     * <p>It holds one connection of each shard until it returns. The work must not commit or roll back.
     *
     * @return the result at each shard, in the order of their IDs
     */
    public <T extends @Nullable Object> List<T> onEveryShard(TransactionWork<T> work) throws SQLException {
        return FleetSnapshot.query(dataSource.router(), dataSource.timeout(), work);
    }

    /**
     * Returns a data source whose connections behave like those of {@link #inTransaction}, in each transaction and for
     * each statement in auto-commit mode. Pass the key to {@link DataSource#createConnectionBuilder}, as Spring's {@code
     * ShardingKeyDataSourceAdapter} does. A connection without a key provides only the metadata of one shard.
     *
     * <p>End transactions with the connection's methods, and not with SQL. Do not put this data source behind a pool.
     */
    public DataSource dataSource() {
        return dataSource;
    }

    /**
     * Returns a key for {@link #dataSource} whose value is read again before each statement, so that a connection can
     * serve one key after another. Changing to another slot within a transaction is refused.
     *
     * @param currentKey returns a key as for {@link #inTransaction}, or null if there is none
     */
    public ShardingKey shardingKey(Supplier<?> currentKey) {
        return new ShardedDataSource.Key(Objects.requireNonNull(currentKey));
    }

    /**
     * Reads the state of all shards. It counts their rows, which reads one index of each table.
     *
     * @throws ShardingException as {@link #open} does
     */
    public ShardStatus status() throws SQLException {
        return ShardStatus.read(fleet);
    }

    /**
     * Returns a resharding after which each shard's share of the slots follows its weight. Nothing happens until it is
     * run. It then continues an unfinished resharding that has the same weights, and replaces any other.
     *
     * @param weights from 0 to 10^9 by shard ID. A shard that is left out loses all slots. A new shard needs the same
     *     schema, with empty sharded tables, and each process needs a data source for it
     * @throws IllegalArgumentException if a weight is out of range, or none is positive
     */
    public Resharding reshard(Map<String, Integer> weights) {
        if (weights.values().stream().anyMatch(weight -> weight < 0 || weight > 1_000_000_000)
                || weights.values().stream().noneMatch(weight -> weight > 0)) {
            throw new IllegalArgumentException(
                    "weights must be from 0 to 1,000,000,000, and one must be positive (were " + new TreeMap<>(weights)
                            + "): name each shard that should have rows");
        }
        return new Resharding(fleet, dataSource.timeout(), Map.copyOf(weights));
    }

    /** Returns the resharding that some process has started and not finished, if any. It has the default options. */
    public Optional<Resharding> unfinishedResharding() throws SQLException {
        return FleetState.read(fleet).isResharding()
                ? Optional.of(new Resharding(fleet, dataSource.timeout(), null))
                : Optional.empty();
    }

    /**
     * Stops the unfinished resharding in whichever processes run it, and waits for their current batches. Slots that have
     * moved stay at their new shards. To move them back, {@linkplain #reshard reshard} to the earlier weights.
     */
    public void cancelResharding() throws SQLException {
        Mover.cancel(fleet, dataSource.timeout());
    }
}
