package dev.clockwise.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A result set or the database's metadata. It leads back to the application's statement or connection, because the physical
 * ones would run statements without the slot's lock.
 */
final class ShardedResult implements InvocationHandler {

    private final Object target;

    /** The connection of the metadata, or the statement of a result set. The metadata's result sets have none. */
    private final @Nullable Object parent;

    private ShardedResult(Object target, @Nullable Object parent) {
        this.target = target;
        this.parent = parent;
    }

    static Object wrapMetadata(DatabaseMetaData metadata, Connection connection) {
        return ShardedConnection.proxy(DatabaseMetaData.class, new ShardedResult(metadata, connection));
    }

    /** Wraps the result of a JDBC method if it is a result set. */
    static @Nullable Object wrapIfResultSet(@Nullable Object result, @Nullable Statement statement) {
        return result instanceof ResultSet
                ? ShardedConnection.proxy(ResultSet.class, new ShardedResult(result, statement))
                : result;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws SQLException {
        JdbcCall call = new JdbcCall(method, arguments);
        return switch (call.name()) {
            case "getStatement", "getConnection" -> parent;
            case "equals" -> isWrapperOfSameTarget(call.argument(0));
            case "unwrap" -> ((Class<?>) call.argument(0)).isInstance(proxy) ? proxy : call.applyTo(target);
            default -> wrapIfResultSet(call.applyTo(target), null);
        };
    }

    private boolean isWrapperOfSameTarget(@Nullable Object other) {
        return other instanceof Proxy
                && Proxy.getInvocationHandler(other) instanceof ShardedResult result
                && result.target.equals(target);
    }
}
