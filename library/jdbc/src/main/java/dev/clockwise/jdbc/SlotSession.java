package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one application connection. Each one runs at the owner of its key's slot, and holds that slot's
 * lock from before its first statement until its end. Not thread-safe.
 */
final class SlotSession {

    /** A setting of the connection, which also applies to each physical connection that the session takes later. */
    @FunctionalInterface
    interface Setting {
        void apply(Connection connection) throws SQLException;
    }

    private enum State {
        IDLE,
        LOCKED,
        /** A statement has failed. The database may have rolled the transaction back, which releases the lock. */
        FAILED,
        /** The database has rolled the transaction back. MariaDB would silently begin another. */
        ABORTED
    }

    private final SlotRouter router;
    private final Duration timeout;
    private final Supplier<?> keySource;
    private final Map<Object, Setting> settings = new LinkedHashMap<>();

    /** Has more than one entry only while open statements still use a shard that the session has left. */
    private final Map<Database, Connection> connections = new HashMap<>();

    private volatile @Nullable Connection current;
    private volatile boolean isAborted;
    private State state = State.IDLE;
    private @Nullable Object key;
    private int slot;
    private int openStatements;
    private boolean mayFailUnseen;

    SlotSession(SlotRouter router, Duration timeout, Supplier<?> keySource) {
        this.router = router;
        this.timeout = timeout;
        this.keySource = keySource;
    }

    /** Returns a physical connection for anything but running statements. */
    Connection connection() throws SQLException {
        while (current == null) {
            readKey();
            Database database = router.owner(slot);
            try {
                return attach(database);
            } catch (SQLException e) {
                leave(database);
                if (!router.hasLeft(slot, database)) {
                    throw database.translate(e);
                }
            }
        }
        return current;
    }

    /** Returns the physical connection of a transaction that holds the slot's lock at its owner. */
    Connection begin() throws SQLException {
        boolean hasKey = readKey();
        if (state == State.IDLE) {
            mayFailUnseen = false;
            if (!hasKey) {
                throw missingKey();
            }
            lockAtOwner();
        } else if (state != State.LOCKED) {
            relock();
        }
        state = State.LOCKED;
        return Objects.requireNonNull(current);
    }

    static ShardingException missingKey() {
        return new ShardingException("this connection has no sharding key, so it cannot run statements: set the"
                + " key first, use Shards.onEveryShard, or run migrations on each shard's own DataSource");
    }

    boolean hasKey() {
        return state != State.IDLE || keySource.get() != null;
    }

    /** Returns whether there is a key. A transaction keeps its key if the application has cleared it before the end. */
    private boolean readKey() throws ShardingException {
        Object latest = keySource.get();
        if (latest != null && !latest.equals(key)) {
            int latestSlot = router.function().slotOf(latest);
            if (state != State.IDLE && latestSlot != slot) {
                throw new ShardingException(
                        "the sharding key has changed within a transaction: use one transaction for each key");
            }
            key = latest;
            slot = latestSlot;
        }
        return latest != null;
    }

    private void lockAtOwner() throws SQLException {
        Backoff backoff = new Backoff(timeout);
        int redirects = 0;
        while (true) {
            Database database = router.owner(slot);
            try {
                SlotRecord record = tryLock(database);
                if (isAborted) {
                    close();
                    throw new SQLNonTransientConnectionException(
                            "the connection was aborted; no statement has run", "08003");
                }
                if (record != null && record.isOwned()) {
                    return;
                }
                if (record == null && !router.owner(slot).equals(database)) {
                    continue; // finding the new owner can have taken longer than the timeout
                }
                if (record != null && !record.isIncoming()) {
                    if (++redirects <= router.fleet().databases().size()) {
                        router.redirect(slot, record);
                        continue;
                    }
                    router.search(slot);
                } else if (record != null
                        && backoff.retries() >= IncomingSlots.RETRIES_BEFORE_SETTLING
                        && !new IncomingSlots(database.id(), record, List.of(slot)).complete(router.fleet())) {
                    router.redirect(slot, record);
                }
            } catch (ConflictException ignored) {
                // A mover is still at work.
            }
            redirects = 0;
            backoff.pause("slot " + slot + " is being moved at " + database + "; no statement has run, so try again");
        }
    }

    /** Returns the slot's record, or null to try again. The transaction continues only if the slot is owned. */
    private @Nullable SlotRecord tryLock(Database database) throws SQLException {
        SlotRecord record = null;
        try {
            Connection connection = attach(database);
            connection.setAutoCommit(false);
            record = database.dialect().tryLockSlot(connection, slot);
        } catch (SQLException e) {
            SQLException failure = database.translate(e);
            leave(database);
            if (failure instanceof ConflictException || router.hasLeft(slot, database)) {
                return null;
            }
            throw failure;
        }
        if (record == null || !record.isOwned() || !record.peer().equals(database.id())) {
            leave(database);
        }
        if (record != null && record.isOwned()) {
            ShardRecord.requireId(database, record.peer());
        }
        return record;
    }

    private void relock() throws SQLException {
        if (state == State.ABORTED) {
            throw new SQLTransientException(
                    "the database has aborted this transaction: roll back and try again", "40001");
        }
        SlotRecord record = router.fleet().first().dialect().tryLockSlot(Objects.requireNonNull(current), slot);
        if (record == null || !record.isOwned()) {
            throw new SQLTransientException(
                    "an earlier error has ended this transaction, and its key is moving: roll back and try again",
                    "40001");
        }
    }

    private Connection attach(Database database) throws SQLException {
        Connection connection = connections.get(database);
        if (connection == null) {
            // Two sessions that each kept one pool's connection while they wait for the other's could deadlock.
            List.copyOf(connections.keySet()).forEach(this::leave);
            connection = database.dataSource().getConnection();
            connections.put(database, connection);
            for (Setting setting : settings.values()) {
                setting.apply(connection);
            }
        }
        current = connection;
        return connection;
    }

    /** Ends an attempt that has run no statement. The pool gets its connection back, unless a statement is open. */
    private void leave(Database database) {
        current = null;
        Connection connection = connections.get(database);
        try {
            if (connection != null && openStatements > 0) {
                connection.rollback();
            } else if (connection != null) {
                release(database);
            }
        } catch (SQLException ignored) {
            // The connection is broken, so the database rolls back.
        }
    }

    private void release(Database database) throws SQLException {
        try (Connection connection = Objects.requireNonNull(connections.remove(database))) {
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
            connection.setAutoCommit(database.autoCommit());
        }
    }

    /** Applies a setting now and to later connections. It replaces the one with an equal name. */
    void configure(Object name, Setting setting) throws SQLException {
        for (Connection connection : connections.values()) {
            setting.apply(connection);
        }
        settings.put(name, setting);
    }

    void statementOpened() {
        openStatements++;
    }

    void statementClosed() {
        openStatements--;
    }

    void statementFailed(SQLException e) {
        state = router.fleet().first().dialect().abortsTransaction(e) ? State.ABORTED : State.FAILED;
    }

    /** Notes that the application can get errors directly from the driver: through a cursor, or an unwrapped object. */
    void expectUnseenFailures() {
        mayFailUnseen = true;
    }

    void rollback(Savepoint savepoint) throws SQLException {
        connection().rollback(savepoint);
        state = state == State.ABORTED ? State.FAILED : state;
    }

    /** Returns the metadata, whose queries must not begin a transaction. */
    DatabaseMetaData metadata() throws SQLException {
        if (state == State.IDLE) {
            connection().setAutoCommit(true);
        }
        return connection().getMetaData();
    }

    void commit() throws SQLException {
        if (state != State.IDLE && (state != State.LOCKED || mayFailUnseen)) {
            relock(); // throws on PostgreSQL, whose COMMIT would silently roll back
        }
        state = State.IDLE;
        if (current != null && !current.getAutoCommit()) {
            current.commit();
        }
    }

    void rollback() throws SQLException {
        state = State.IDLE;
        if (current != null && !current.getAutoCommit()) {
            current.rollback();
        }
    }

    boolean isValid(int timeoutSeconds) {
        try {
            return connection().isValid(timeoutSeconds);
        } catch (SQLException e) {
            return false;
        }
    }

    /** Breaks the current connection. Unlike the other methods, it may be called from another thread. */
    void abort(Executor executor) throws SQLException {
        isAborted = true;
        Connection connection = current;
        if (connection != null) {
            connection.abort(executor);
        }
    }

    /** Rolls back, and returns all physical connections. It does not throw, because earlier commits remain valid. */
    void close() {
        openStatements = 0;
        state = State.IDLE;
        List.copyOf(connections.keySet()).forEach(this::leave);
    }
}
