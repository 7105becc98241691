package dev.clockwise.jdbc;

import dev.clockwise.Partitions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Makes shards of prepared databases, without moving a row. It creates each shard's record with generation 0, and then
 * raises the generation. So an interrupted adoption can be continued, and a shard that is lost later is never taken for
 * one that has yet to be adopted.
 *
 * @param moduloShards the shard of each remainder, or empty if keys are hashed
 */
record Adoption(Fleet fleet, SlotFunction function, List<String> moduloShards) {

    /** The rows of one table in one database, counted by slot. */
    private record Contents(Database database, String table, Map<Integer, Long> rowsBySlot) {}

    void run() throws SQLException {
        Catalog catalog = SchemaCheck.check(fleet.databases(), function);
        List<Contents> contents = new ArrayList<>();
        for (Database database : fleet.databases()) {
            try (Transaction transaction = database.beginRead()) {
                for (String table : catalog.names()) {
                    contents.add(new Contents(database, table, SlotSizes.countRows(transaction, table)));
                }
            }
        }
        Backoff backoff = new Backoff(Shards.DEFAULT_TIMEOUT);
        while (true) {
            try {
                createShards(catalog, contents);
                return;
            } catch (ConflictException e) {
                backoff.pause("another process holds a lock (" + e.getMessage() + "): adopt the databases again");
            }
        }
    }

    private void createShards(Catalog catalog, List<Contents> contents) throws SQLException {
        Map<String, ShardRecord> records = fleet.readRecords();
        Goal goal = FleetState.latestGoal(records);
        if (goal.generation() > 0) {
            return; // another process has finished
        }
        Optional<ShardRecord> begun = records.values().stream().findFirst();
        List<String> owners = begun.isPresent()
                ? begun.get().slots().stream().map(SlotRecord::peer).toList()
                : initialOwners(contents);
        requireRowsAtOwners(contents, owners);
        SequenceCheck.check(fleet.databases(owners), catalog.names());
        String fleetId = begun.map(ShardRecord::fleetId)
                .orElseGet(() -> UUID.randomUUID().toString());
        // Of several processes, the one that creates the first shard decides.
        for (Database database : fleet.databases()) {
            if (!records.containsKey(database.id())) {
                ControlTables.initialize(database, fleetId, function, owners);
            }
        }
        // Adoption has generation 1, below that of any resharding that another process may have begun by now.
        fleet.publish(new Goal(1, List.of()), fleet.readRecords());
    }

    private List<String> initialOwners(List<Contents> contents) throws ShardingException {
        if (!moduloShards.isEmpty()) {
            return IntStream.range(0, function.slotCount())
                    .mapToObj(slot -> moduloShards.get(slot % moduloShards.size()))
                    .toList();
        }
        Map<String, String> tableByFullDatabase = new TreeMap<>();
        contents.stream()
                .filter(table -> !table.rowsBySlot().isEmpty())
                .forEach(table -> tableByFullDatabase.putIfAbsent(
                        table.database().id(), table.table() + " at " + table.database()));
        if (tableByFullDatabase.size() > 1) {
            throw new ShardingException(
                    "several databases have rows (" + String.join(", ", tableByFullDatabase.values())
                            + "): adopt one full database, or use ShardSchema.byModulo if they are divided by a remainder");
        }
        Collection<String> ids = tableByFullDatabase.isEmpty()
                ? fleet.databases().stream().map(Database::id).toList()
                : tableByFullDatabase.keySet();
        return Partitions.assign(function.slotCount(), ids).owners();
    }

    private static void requireRowsAtOwners(List<Contents> contents, List<String> owners) throws ShardingException {
        for (Contents table : contents) {
            for (Map.Entry<Integer, Long> slot : table.rowsBySlot().entrySet()) {
                String owner = owners.get(slot.getKey());
                if (!owner.equals(table.database().id())) {
                    throw new ShardingException(table.database() + ": " + slot.getValue() + " rows of " + table.table()
                            + " with clockwise_slot = " + slot.getKey() + " belong to " + owner
                            + ": check the order of the shards, and move or delete such rows");
                }
            }
        }
    }
}
