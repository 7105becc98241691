package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.sql.DataSource;

/** The databases for which this process has a data source, in the order of their IDs. Immutable. */
final class Fleet {

    private final SortedMap<String, Database> databases = new TreeMap<>();

    Fleet(Map<String, ? extends DataSource> dataSources) throws SQLException {
        if (dataSources.isEmpty()) {
            throw new IllegalArgumentException("there is no database: pass the DataSource of each shard by its ID");
        }
        for (Map.Entry<String, ? extends DataSource> entry : dataSources.entrySet()) {
            databases.put(entry.getKey(), Database.connect(entry.getKey(), entry.getValue()));
        }
        for (Database database : databases.values()) {
            if (database.dialect() != first().dialect() || database.autoCommit() != first().autoCommit()) {
                throw new ShardingException(first() + " and " + database + " differ in their database product or their"
                        + " auto-commit default: configure all data sources alike");
            }
        }
    }

    Collection<Database> databases() {
        return databases.values();
    }

    Database first() {
        return databases.values().iterator().next();
    }

    boolean contains(String id) {
        return databases.containsKey(id);
    }

    Database database(String id) throws ShardingException {
        Database database = databases.get(id);
        if (database == null) {
            throw new ShardingException("this process has no DataSource for the shard " + id + " (it has "
                    + String.join(", ", databases.keySet()) + "): add it to the map that you pass to Shards.open");
        }
        return database;
    }

    /** Returns the databases of some IDs, each once. */
    List<Database> databases(Collection<String> ids) throws ShardingException {
        List<Database> selected = new ArrayList<>();
        for (String id : new TreeSet<>(ids)) {
            selected.add(database(id));
        }
        return selected;
    }

    /** Reads the record of each database that is a shard, and checks that they were adopted together. */
    Map<String, ShardRecord> readRecords() throws SQLException {
        SortedMap<String, ShardRecord> records = new TreeMap<>();
        for (Database database : databases.values()) {
            ShardRecord.read(database).ifPresent(record -> records.put(database.id(), record));
        }
        for (Map.Entry<String, ShardRecord> entry : records.entrySet()) {
            if (!entry.getValue()
                    .fleetId()
                    .equals(records.values().iterator().next().fleetId())) {
                throw new ShardingException(records.firstKey() + " and " + entry.getKey() + " were adopted separately,"
                        + " so one belongs to another application or environment: correct the configuration");
            }
        }
        return records;
    }

    /** Stores a goal at each of the shards that has an earlier one. */
    void publish(Goal goal, Map<String, ShardRecord> records) throws SQLException {
        for (Map.Entry<String, ShardRecord> entry : records.entrySet()) {
            if (entry.getValue().goal().generation() < goal.generation()) {
                goal.write(database(entry.getKey()));
            }
        }
    }
}
