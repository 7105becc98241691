package dev.clockwise.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a {@link ShardedConnection}. Setting a parameter or executing begins a checked transaction, and the
 * statement is prepared again if its key has moved. Parameters are never sent twice, because a stream can be read only
 * once. Not thread-safe.
 */
final class ShardedStatement implements InvocationHandler {

    private final ShardedConnection connection;
    private final SlotSession session;
    private final Connection connectionProxy;
    private final JdbcCall creation;
    private final Map<Object, JdbcCall> options = new LinkedHashMap<>();

    /** The indexes or names of the parameters that have been set. */
    private final Set<Object> parameters = new HashSet<>();

    /** Those that have been set only at a shard that the key has left. */
    private final Set<Object> lostParameters = new HashSet<>();

    private volatile @Nullable Statement statement;
    private @Nullable Connection preparedAt;

    private boolean hasBatch;
    private boolean isClosed;

    private ShardedStatement(ShardedConnection connection, Connection connectionProxy, JdbcCall creation) {
        this.connection = connection;
        this.connectionProxy = connectionProxy;
        this.creation = creation;
        session = connection.session();
    }

    static Object open(ShardedConnection connection, Connection connectionProxy, JdbcCall creation)
            throws SQLException {
        if (creation.arguments().contains(ResultSet.CONCUR_UPDATABLE)) {
            throw new SQLFeatureNotSupportedException(
                    "an updatable result set could write after its transaction has ended: use UPDATE statements");
        }
        return ShardedConnection.proxy(
                creation.method().getReturnType(), new ShardedStatement(connection, connectionProxy, creation));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws SQLException {
        JdbcCall call = new JdbcCall(method, arguments);
        switch (call.name()) {
            case "equals", "hashCode", "toString" -> {
                return call.applyIdentity(proxy);
            }
            case "isClosed" -> {
                return isClosed || connection.isClosed() || (statement != null && statement.isClosed());
            }
            case "close" -> {
                close();
                return null;
            }
            case "cancel" -> {
                return statement == null ? null : call.applyTo(statement);
            }
            default -> {
                connection.requireOpen();
                if (isClosed) {
                    throw new SQLNonTransientException("the statement is closed", "HY010");
                }
                return ShardedResult.wrapIfResultSet(invokeWhileOpen(proxy, call), (Statement) proxy);
            }
        }
    }

    private @Nullable Object invokeWhileOpen(Object proxy, JdbcCall call) throws SQLException {
        String name = call.name();
        boolean isSetter = name.startsWith("set") || name.equals("registerOutParameter");
        if (name.startsWith("execute")) {
            return execute(call);
        } else if (name.equals("getConnection")) {
            return connectionProxy;
        } else if (name.equals("unwrap") || name.equals("isWrapperFor")) {
            return connection.unwrap(proxy, call, this::prepareToRun);
        } else if (isSetter && call.method().getDeclaringClass() == Statement.class) {
            options.put(call.settingName(), call);
            return statement == null ? null : call.applyTo(statement);
        } else if (isSetter) {
            Statement prepared = prepareAt(session.begin());
            parameters.add(call.argument(0));
            lostParameters.remove(call.argument(0));
            return call.applyTo(prepared);
        } else if (name.equals("addBatch")) {
            Statement prepared = prepareToRun();
            hasBatch = true;
            return call.applyTo(prepared);
        }
        hasBatch &= !name.equals("clearBatch");
        return call.applyTo(statement != null ? statement : prepareAt(session.connection()));
    }

    private @Nullable Object execute(JdbcCall call) throws SQLException {
        if (!connection.isAutoCommit()) {
            return run(prepareToRun(), call);
        }
        try {
            Statement prepared = prepareToRun();
            int fetchSize = prepared.getFetchSize();
            prepared.setFetchSize(0); // the commit would close a cursor
            Object result = run(prepared, call);
            prepared.setFetchSize(fetchSize);
            session.commit();
            return result;
        } catch (SQLException e) {
            try {
                session.rollback();
            } catch (SQLException rollbackFailure) {
                e.addSuppressed(rollbackFailure);
            }
            throw e instanceof BatchUpdateException batch ? asRolledBack(batch) : e;
        }
    }

    /** The driver's update counts include statements that the rollback has undone. */
    private static BatchUpdateException asRolledBack(BatchUpdateException e) {
        long[] counts = new long[e.getLargeUpdateCounts().length];
        Arrays.fill(counts, Statement.EXECUTE_FAILED);
        BatchUpdateException rolledBack =
                new BatchUpdateException(e.getMessage(), e.getSQLState(), e.getErrorCode(), counts, e);
        rolledBack.setNextException(e.getNextException());
        return rolledBack;
    }

    private @Nullable Object run(Statement prepared, JdbcCall call) throws SQLException {
        hasBatch &= !call.name().endsWith("Batch");
        if (prepared.getFetchSize() > 0) {
            session.expectUnseenFailures();
        }
        try {
            return call.applyTo(prepared);
        } catch (SQLException e) {
            session.statementFailed(e);
            throw e;
        }
    }

    /** Returns the physical statement, with all its parameters, within a checked transaction. */
    private Statement prepareToRun() throws SQLException {
        Statement prepared = prepareAt(session.begin());
        if (!lostParameters.isEmpty()) {
            throw keyHasMoved();
        }
        return prepared;
    }

    @SuppressWarnings("ReferenceEquality")
    private Statement prepareAt(Connection physical) throws SQLException {
        if (statement != null && preparedAt == physical) {
            return statement;
        }
        if (hasBatch) {
            throw keyHasMoved();
        }
        lostParameters.addAll(parameters);
        closePhysical();
        Statement prepared = (Statement) Objects.requireNonNull(creation.applyTo(physical));
        statement = prepared;
        preparedAt = physical;
        session.statementOpened();
        for (JdbcCall option : options.values()) {
            option.applyTo(prepared);
        }
        return prepared;
    }

    private static SQLException keyHasMoved() {
        return new SQLTransientException(
                "the key's shard has changed since this statement got its parameters, and it has not run: prepare it again",
                "40001");
    }

    private void closePhysical() throws SQLException {
        Statement previous = statement;
        statement = null;
        if (previous != null) {
            session.statementClosed();
            previous.close();
        }
    }

    private void close() throws SQLException {
        if (!isClosed && !connection.isClosed()) {
            isClosed = true;
            closePhysical();
            if (connection.isAutoCommit()) {
                session.commit(); // releases the slot's lock if the statement got parameters, but never ran
            }
        }
    }
}
