package dev.clockwise.example.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.HashRing;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the table may contain. A write that throws allows the old and the new value, until the row is next seen. Threads
 * can share a model if they use different ids.
 */
final class Model {

    static final String ABSENT = "(absent)";

    private final int ids;
    private final Map<Long, Set<String>> allowed = new ConcurrentHashMap<>();
    private final AtomicLong versions = new AtomicLong();

    /** Uses the ids from 0, and inserts two thirds of them. */
    Model(ShardedTable table, int ids) throws SQLException {
        this.ids = ids;
        for (long id = 0; id < ids; id++) {
            if (id % 3 != 0) {
                write(table, id, false);
            }
        }
    }

    /** Reads a row, and then inserts it if it is absent, and otherwise updates or deletes it. */
    void write(ShardedTable table, long id, boolean deletes) throws SQLException {
        String before = table.find(id).map(Row::name).orElse(ABSENT);
        observe(id, before);
        String after = deletes && !before.equals(ABSENT) ? ABSENT : "v" + versions.incrementAndGet();
        send(id, after);
        apply(table, id, !before.equals(ABSENT), after);
        acknowledge(id, after);
    }

    static void apply(ShardedTable table, long id, boolean exists, String name) throws SQLException {
        if (!exists) {
            table.insert(id, name);
        } else if (!(name.equals(ABSENT) ? table.delete(id) : table.update(id, name))) {
            throw new AssertionError("row " + id + " is missing");
        }
    }

    void send(long id, String name) {
        Set<String> names = new HashSet<>(allowed.getOrDefault(id, Set.of(ABSENT)));
        names.add(name);
        allowed.put(id, names);
    }

    void acknowledge(long id, String name) {
        allowed.put(id, Set.of(name));
    }

    void writeAll(ShardedTable table, Random random) throws SQLException {
        for (long id = 0; id < ids; id++) {
            write(table, id, random.nextBoolean());
        }
    }

    /** Checks that a scan visits each expected row once, and no other. */
    void checkScan(ShardedTable table) throws SQLException {
        List<Row> rows = new ArrayList<>();
        table.scan(rows::add);
        check(rows);
    }

    /** Checks, without the table's routing, that each row is stored only at its owner and no migration remains. */
    void checkStored(Databases databases, Set<String> members) throws SQLException {
        assertThat(databases.catalog().load()).isEqualTo(new Catalog.State(Catalog.Phase.STABLE, members, members));
        HashRing<Shard> ring = databases.ring(databases.shards(members));
        List<Row> rows = new ArrayList<>();
        for (String id : Databases.FOUR) {
            for (Row row : databases.storedRows(id)) {
                assertThat(databases.shard(id)).as("shard of %s", row).isEqualTo(ring.locate(row.id()));
                assertThat(row.position()).isEqualTo(ring.position(row.id()));
                rows.add(row);
            }
        }
        check(rows);
    }

    private void check(List<Row> rows) {
        Set<Long> seen = new HashSet<>();
        for (Row row : rows) {
            if (!seen.add(row.id())) {
                throw new AssertionError(row + " is duplicated");
            }
            observe(row.id(), row.name());
        }
        for (long id = 0; id < ids; id++) {
            if (!seen.contains(id)) {
                observe(id, ABSENT);
            }
        }
    }

    private void observe(long id, String name) {
        Set<String> expected = allowed.getOrDefault(id, Set.of(ABSENT));
        if (!expected.contains(name)) {
            throw new AssertionError("row " + id + " is " + name + ", but must be one of " + expected);
        }
        allowed.put(id, Set.of(name));
    }
}
