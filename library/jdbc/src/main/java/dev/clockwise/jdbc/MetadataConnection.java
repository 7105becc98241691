package dev.clockwise.jdbc;

import java.lang.reflect.InvocationHandler;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The connection that the metadata returns while there is no sharding key. Hibernate detects its dialect at startup with queries
 * such as {@code SELECT version()} on that connection, so its plain statements allow {@code executeQuery}. In all else it is the
 * application's connection.
 */
final class MetadataConnection {

    private MetadataConnection() {}

    static Connection open(Connection connection, SlotSession session) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            JdbcCall call = new JdbcCall(method, arguments);
            if (call.name().equals("createStatement") && !call.hasArguments()) {
                return queryOnlyStatement((Connection) proxy, session);
            }
            return method.getDeclaringClass() == Object.class ? call.applyIdentity(proxy) : call.applyTo(connection);
        };
        return (Connection) ShardedConnection.proxy(Connection.class, handler);
    }

    private static Object queryOnlyStatement(Connection parent, SlotSession session) throws SQLException {
        Statement statement = session.connection().createStatement();
        return ShardedConnection.proxy(Statement.class, (proxy, method, arguments) -> {
            JdbcCall call = new JdbcCall(method, arguments);
            return switch (call.name()) {
                case "equals", "hashCode", "toString" -> call.applyIdentity(proxy);
                case "getConnection" -> parent;
                case "execute", "executeUpdate", "executeLargeUpdate", "addBatch", "unwrap" ->
                    throw SlotSession.missingKey();
                default -> ShardedResult.wrapIfResultSet(call.applyTo(statement), (Statement) proxy);
            };
        });
    }
}
