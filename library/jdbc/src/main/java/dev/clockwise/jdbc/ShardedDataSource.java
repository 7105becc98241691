package dev.clockwise.jdbc;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.ConnectionBuilder;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLType;
import java.sql.ShardingKey;
import java.sql.ShardingKeyBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A data source whose connections go to the owner of their {@link ShardingKey}. Thread-safe. */
record ShardedDataSource(SlotRouter router, Duration timeout) implements DataSource {

    /** A sharding key, whose value is read before each statement. */
    record Key(Supplier<?> value) implements ShardingKey {}

    private static final Key NO_KEY = new Key(() -> null);

    Connection connect(Key key, boolean autoCommit) {
        return ShardedConnection.open(new SlotSession(router, timeout, key.value()), autoCommit);
    }

    /** Returns a connection without a key, from which frameworks can read metadata. */
    @Override
    public Connection getConnection() throws SQLException {
        return createConnectionBuilder().build();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return createConnectionBuilder().user(user).password(password).build();
    }

    @Override
    public ConnectionBuilder createConnectionBuilder() {
        return new ConnectionBuilder() {
            private @Nullable ShardingKey key;
            private boolean hasUnsupportedOption;

            @Override
            public ConnectionBuilder shardingKey(@Nullable ShardingKey shardingKey) {
                key = shardingKey;
                return this;
            }

            @Override
            public ConnectionBuilder superShardingKey(@Nullable ShardingKey superShardingKey) {
                return unsupported(superShardingKey);
            }

            @Override
            public ConnectionBuilder user(@Nullable String user) {
                return unsupported(user);
            }

            @Override
            public ConnectionBuilder password(@Nullable String password) {
                return unsupported(password);
            }

            private ConnectionBuilder unsupported(@Nullable Object value) {
                hasUnsupportedOption |= value != null;
                return this;
            }

            @Override
            public Connection build() throws SQLException {
                if (hasUnsupportedOption || !(Objects.requireNonNullElse(key, NO_KEY) instanceof Key ownKey)) {
                    throw new SQLFeatureNotSupportedException("a connection takes only a sharding key that these shards"
                            + " have made: set the user and the password in each shard's DataSource");
                }
                return connect(ownKey, router.fleet().first().autoCommit());
            }
        };
    }

    @Override
    public ShardingKeyBuilder createShardingKeyBuilder() {
        List<Object> subkeys = new ArrayList<>();
        return new ShardingKeyBuilder() {
            @Override
            public ShardingKeyBuilder subkey(Object subkey, SQLType subkeyType) {
                subkeys.add(subkey);
                return this;
            }

            @Override
            public ShardingKey build() throws SQLException {
                if (subkeys.size() != 1) {
                    throw new ShardingException("a sharding key must have one subkey (had " + subkeys.size()
                            + "): pass the value of the key column");
                }
                Object value = subkeys.get(0);
                return new Key(() -> value);
            }
        };
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        throw new SQLFeatureNotSupportedException("set the log writer in each shard's DataSource");
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw new SQLFeatureNotSupportedException("set the login timeout in each shard's DataSource");
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("this data source does not log");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("this data source is not a " + type.getName());
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
