package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.sql.DataSource;

/** Wraps data sources, and runs a test's actions when one of their connections prepares a statement or commits. */
final class Interceptor {

    /** The event before a commit. A statement's event is its SQL. */
    static final String COMMIT = "COMMIT;";

    static final String COMMITTED = "COMMITTED";

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    /** Ends a thread as a kill would: nothing catches it, and open transactions roll back. */
    static final class Killed extends Error {}

    private record Trigger(String database, String event, Action action) {}

    private final Deque<Trigger> triggers = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final Map<String, Connection> latestConnections = new HashMap<>();

    /** Waits for an event that starts with the text, after those of earlier calls, and then runs the action once. */
    synchronized Interceptor on(String database, String event, Action action) {
        triggers.add(new Trigger(database, event, action));
        return this;
    }

    Interceptor after(String database, String event) {
        return on(database, event, () -> {});
    }

    Interceptor killOn(String database, String event) {
        return on(database, event, () -> {
            throw new Killed();
        });
    }

    synchronized boolean isDone() {
        return triggers.isEmpty();
    }

    synchronized long count(String event) {
        return events.stream()
                .filter(seen -> seen.startsWith(event.toLowerCase(Locale.ROOT)))
                .count();
    }

    /** Returns the connection of a database's latest event. */
    synchronized Connection connection(String database) {
        return Objects.requireNonNull(latestConnections.get(database));
    }

    Shards open(Map<String, DataSource> sources) throws SQLException {
        return Shards.open(wrap(sources));
    }

    Map<String, DataSource> wrap(Map<String, DataSource> sources) {
        Map<String, DataSource> wrapped = new TreeMap<>();
        sources.forEach((id, source) ->
                wrapped.put(id, (DataSource) ShardedConnection.proxy(DataSource.class, (proxy, method, arguments) -> {
                    Object result = new JdbcCall(method, arguments).applyTo(source);
                    return result instanceof Connection connection ? wrap(id, connection) : result;
                })));
        return wrapped;
    }

    private Object wrap(String id, Connection connection) {
        return ShardedConnection.proxy(Connection.class, (proxy, method, arguments) -> {
            JdbcCall call = new JdbcCall(method, arguments);
            boolean isCommit = call.name().equals("commit");
            if (isCommit || call.name().equals("prepareStatement")) {
                fire(id, isCommit ? COMMIT : (String) call.argument(0), connection)
                        .run();
            }
            Object result = call.applyTo(connection);
            if (isCommit) {
                fire(id, COMMITTED, connection).run();
            }
            return result;
        });
    }

    private synchronized Action fire(String database, String event, Connection connection) {
        String text = event.replaceAll("[\"`]", "").toLowerCase(Locale.ROOT);
        events.add(text);
        latestConnections.put(database, connection);
        Trigger next = triggers.peek();
        boolean matches = next != null
                && next.database().equals(database)
                && text.startsWith(next.event().toLowerCase(Locale.ROOT));
        return matches ? triggers.remove().action() : () -> {};
    }
}
