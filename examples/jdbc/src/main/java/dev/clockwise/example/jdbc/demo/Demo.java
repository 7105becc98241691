package dev.clockwise.example.jdbc.demo;

import dev.clockwise.HashRing;
import dev.clockwise.example.jdbc.Catalog;
import dev.clockwise.example.jdbc.Resharder;
import dev.clockwise.example.jdbc.Shard;
import dev.clockwise.placement.SlotsRule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** Grows a table from three databases to four under traffic, and shrinks it again. A wrong row makes it throw. */
public final class Demo {

    private static final int THREADS = 4;

    private final Map<String, Shard> shards = new TreeMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final Resharder resharder;

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("clockwise-jdbc-");
        directory.toFile().deleteOnExit();
        Demo demo = new Demo(directory);
        System.out.println("Start with db-1, db-2 and db-3");
        demo.checkRows();
        System.out.println("Add db-4");
        demo.migrateUnderTraffic(Set.of("db-1", "db-2", "db-3", "db-4"));
        System.out.println("Remove db-2");
        demo.migrateUnderTraffic(Set.of("db-1", "db-3", "db-4"));
    }

    /** Returns the URL of an H2 file database whose commits survive a killed process. By default, H2 delays them. */
    public static String url(Path file) {
        return "jdbc:h2:" + file + ";WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE;TRACE_LEVEL_FILE=0";
    }

    private static DataSource temporaryDatabase(Path directory, String name) {
        directory.resolve(name + ".mv.db").toFile().deleteOnExit();
        return JdbcConnectionPool.create(url(directory.resolve(name)), "", "");
    }

    private Demo(Path directory) throws SQLException {
        for (String id : List.of("db-1", "db-2", "db-3", "db-4")) {
            Shard shard = new Shard(temporaryDatabase(directory, id));
            shard.createTable();
            shards.put(id, shard);
        }
        Catalog catalog = new Catalog(temporaryDatabase(directory, "catalog"));
        catalog.create(Set.of("db-1", "db-2", "db-3"));
        // 4,096 slots keep the demo short. HashRing::slots has 65,536, and so 16 times as many ranges to copy.
        resharder = new Resharder(catalog, shards, members -> HashRing.of(SlotsRule.ofBits(12), members));
        for (int number = 0; number < THREADS; number++) {
            clients.add(new Client(resharder.table(), number));
        }
    }

    private void migrateUnderTraffic(Set<String> members) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        List<Future<Long>> counts = new ArrayList<>();
        for (Client client : clients) {
            counts.add(threads.submit(() -> {
                long count = 0;
                for (; !threads.isShutdown(); count++) {
                    client.sendOperation();
                    Thread.sleep(2); // paces the traffic
                }
                return count;
            }));
        }
        try {
            resharder.start(members);
            while (resharder.step()) {
                // A service can sleep here, to limit the load on its databases.
            }
        } finally {
            threads.shutdown();
        }
        long operations = 0;
        for (Future<Long> count : counts) {
            operations += count.get();
        }
        long moved = resharder.rowsMoved();
        long rows = clients.stream().mapToLong(client -> client.expected.size()).sum();
        print("moved   %,d rows, or %.1f%% (ideal: %.1f%%)", moved, 100.0 * moved / rows, 100.0 / shards.size());
        print("served  %,d inserts, updates, deletes and reads on %d threads meanwhile", operations, THREADS);
        checkRows();
    }

    private void checkRows() throws SQLException {
        Map<Long, String> expected = new HashMap<>();
        clients.forEach(client -> expected.putAll(client.expected));
        Map<Long, String> actual = new HashMap<>();
        resharder.table().scan(row -> actual.put(row.id(), row.name()));
        List<String> sizes = new ArrayList<>();
        long stored = 0;
        for (Map.Entry<String, Shard> shard : shards.entrySet()) {
            long rows = shard.getValue().countStoredRows();
            sizes.add(String.format(Locale.ROOT, "%s: %,5d", shard.getKey(), rows));
            stored += rows;
        }
        print("rows    %s", String.join("   ", sizes));
        if (!actual.equals(expected) || stored != expected.size()) {
            throw new IllegalStateException("the stored rows differ from the acknowledged writes");
        }
        print("check   all %,d rows match the acknowledged writes, and there are no others", stored);
    }

    private static void print(String format, Object... values) {
        System.out.println("  " + String.format(Locale.ROOT, format, values));
    }
}
