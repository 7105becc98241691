package dev.clockwise.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Savepoint;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The JDBC connection that an application gets. It takes a physical one when it first needs it. Not thread-safe. */
final class ShardedConnection implements InvocationHandler {

    private final SlotSession session;
    private boolean autoCommit;
    private volatile boolean isClosed;

    private ShardedConnection(SlotSession session, boolean autoCommit) {
        this.session = session;
        this.autoCommit = autoCommit;
    }

    static Connection open(SlotSession session, boolean autoCommit) {
        return (Connection) proxy(Connection.class, new ShardedConnection(session, autoCommit));
    }

    static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(ShardedConnection.class.getClassLoader(), new Class<?>[] {type}, handler);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws SQLException {
        JdbcCall call = new JdbcCall(method, arguments);
        switch (call.name()) {
            case "equals", "hashCode", "toString" -> {
                return call.applyIdentity(proxy);
            }
            case "isClosed" -> {
                return isClosed;
            }
            case "close" -> {
                isClosed = true;
                session.close();
                return null;
            }
            case "isValid" -> {
                return !isClosed && session.isValid((int) call.argument(0));
            }
            case "abort" -> {
                isClosed = true;
                session.abort((Executor) call.argument(0));
                return null;
            }
            default -> {
                requireOpen();
                return invokeWhileOpen((Connection) proxy, call);
            }
        }
    }

    private @Nullable Object invokeWhileOpen(Connection proxy, JdbcCall call) throws SQLException {
        switch (call.name()) {
            case "createStatement", "prepareStatement", "prepareCall" -> {
                return ShardedStatement.open(this, proxy, call);
            }
            case "getMetaData" -> {
                Connection parent = session.hasKey() ? proxy : MetadataConnection.open(proxy, session);
                return ShardedResult.wrapMetadata(session.metadata(), parent);
            }
            case "getAutoCommit" -> {
                return autoCommit;
            }
            case "setAutoCommit" -> {
                if (autoCommit != (boolean) call.argument(0)) {
                    session.commit();
                    autoCommit = !autoCommit;
                }
            }
            case "commit" -> {
                requireTransaction(call);
                session.commit();
            }
            case "rollback" -> {
                requireTransaction(call);
                if (call.hasArguments()) {
                    session.rollback((Savepoint) call.argument(0));
                } else {
                    session.rollback();
                }
            }
            case "setSavepoint" -> {
                // PostgreSQL would release a lock that follows the savepoint, when it rolls back to it.
                requireTransaction(call);
                return call.applyTo(session.begin());
            }
            case "unwrap", "isWrapperFor" -> {
                return unwrap(proxy, call, session::connection);
            }
            case "setReadOnly",
                    "setTransactionIsolation",
                    "setNetworkTimeout",
                    "setHoldability",
                    "setTypeMap",
                    "setClientInfo" -> session.configure(call.settingName(), call::applyTo);
            case "setCatalog", "setSchema", "setShardingKey", "setShardingKeyIfValid" ->
                throw new SQLFeatureNotSupportedException(call.name()
                        + " is not supported, because the key chooses the database: get another connection");
            default -> {
                return call.applyTo(session.connection());
            }
        }
        return null;
    }

    /** A physical connection or statement, which is created when it is needed. */
    @FunctionalInterface
    interface Target {
        Object get() throws SQLException;
    }

    /** Gives access to the driver's own interfaces only within a transaction that has been checked. */
    @Nullable
    Object unwrap(Object proxy, JdbcCall call, Target target) throws SQLException {
        boolean isTest = call.name().equals("isWrapperFor");
        if (((Class<?>) call.argument(0)).isInstance(proxy)) {
            return isTest ? true : proxy;
        }
        if (isTest && autoCommit) {
            return false;
        }
        requireTransaction(call);
        session.begin();
        session.expectUnseenFailures();
        return call.applyTo(target.get());
    }

    SlotSession session() {
        return session;
    }

    boolean isAutoCommit() {
        return autoCommit;
    }

    boolean isClosed() {
        return isClosed;
    }

    void requireOpen() throws SQLException {
        if (isClosed) {
            throw new SQLNonTransientConnectionException("the connection is closed", "08003");
        }
    }

    private void requireTransaction(JdbcCall call) throws ShardingException {
        if (autoCommit) {
            throw new ShardingException(call.name() + " needs a transaction: call setAutoCommit(false) first");
        }
    }
}
