package dev.clockwise.jdbc.chaos;

import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.SqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The servers and children of one run. Each server has two of the four databases. */
final class Testbed implements AutoCloseable {
    private final Path directory;
    private final List<SqlServer> servers = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final List<Child> applications = new ArrayList<>();
    private final List<Child> movers = new ArrayList<>();

    /** Takes the directory for the journals and logs. */
    Testbed(Path directory) {
        this.directory = directory;
    }

    /** Starts the servers, and shards the users over two databases. The other two get only the schema. */
    void startDatabases(SqlServer.Kind kind) throws SQLException {
        servers.add(SqlServer.start(kind));
        servers.add(SqlServer.start(kind));
        for (int i = 0; i < Pools.SHARD_IDS.size(); i++) {
            urls.add(servers.get(i % servers.size()).createDatabase());
        }
        try (Pools pools = openPools()) {
            for (DataSource database : pools.byShard().values()) {
                execute(database, Tables.DDL);
                execute(database, Tables.SCHEMA.ddl(database));
            }
            Map<String, DataSource> firstShards = new TreeMap<>(pools.byShard());
            firstShards.keySet().retainAll(Pools.SHARD_IDS.subList(0, 2));
            Shards shards = Tables.SCHEMA.adopt(firstShards);
            for (long userId : Tables.USER_IDS) {
                shards.inTransaction(userId, connection -> {
                    Tables.insertUser(connection, userId);
                    return userId;
                });
            }
        }
    }

    /** Starts three applications and two movers, which take the isolation levels in turn. */
    void startChildren(List<Isolation> levels, History history, long seed) throws IOException {
        Child.Setup setup = new Child.Setup(directory, urls, history, new Random(seed), new AtomicInteger());
        int turn = 0;
        for (int i = 0; i < 3; i++) {
            applications.add(
                    new Child("application-" + i, ApplicationProcess.class, levels.get(turn++ % levels.size()), setup));
        }
        for (int i = 0; i < 2; i++) {
            movers.add(new Child("mover-" + i, MoverProcess.class, levels.get(turn++ % levels.size()), setup));
        }
        for (Child child : children()) {
            child.start();
        }
    }

    Pools openPools() {
        return Pools.of(urls, Isolation.READ_COMMITTED);
    }

    List<SqlServer> servers() {
        return servers;
    }

    List<Child> applications() {
        return applications;
    }

    List<Child> movers() {
        return movers;
    }

    List<Child> children() {
        return Stream.concat(applications.stream(), movers.stream()).toList();
    }

    /** Ends all processes, and saves the servers' logs. */
    @Override
    public void close() throws IOException {
        children().forEach(Child::kill);
        try {
            for (int i = 0; i < servers.size(); i++) {
                Files.writeString(
                        directory.resolve("server-" + i + ".log"),
                        servers.get(i).log());
            }
        } finally {
            servers.forEach(SqlServer::close);
        }
    }

    private static void execute(DataSource database, List<String> statements) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
