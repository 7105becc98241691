package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Names the tables to shard and their key columns, and prepares databases for {@link Shards}.
 *
 * <pre>{@code
 * ShardSchema schema = ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");
 * schema.ddl(first).forEach(System.out::println); // run these statements on each database
 * Shards shards = schema.adopt(Map.of("db-1", first, "db-2", second));
 * }</pre>
 *
 * <p>Immutable and thread-safe.
 */
public final class ShardSchema {

    /** The shard of each remainder, or empty if keys are hashed. */
    private final List<String> moduloShards;

    private final int slotCount;
    private final Map<String, String> keyColumns;

    private ShardSchema(List<String> moduloShards, int slotCount, Map<String, String> keyColumns) {
        this.moduloShards = moduloShards;
        this.slotCount = slotCount;
        this.keyColumns = keyColumns;
    }

    /** Returns a schema that hashes keys into 4,096 slots, for empty databases or one that has all rows. */
    public static ShardSchema byHash() {
        return new ShardSchema(List.of(), SlotFunction.MAX_SLOTS, Map.of());
    }

    /**
     * Returns a schema for databases whose rows are already divided by {@code Math.floorMod(key, n)}. The slot is the key
     * modulo the largest multiple of n up to 4,096.
     *
     * @param shardIds the n shards, starting with the one for the remainder 0. Keep this list after a resharding
     * @throws IllegalArgumentException unless there are 1 to 4,096
     */
    public static ShardSchema byModulo(List<String> shardIds) {
        if (shardIds.isEmpty() || shardIds.size() > SlotFunction.MAX_SLOTS) {
            throw new IllegalArgumentException("the modulus must be from 1 to " + SlotFunction.MAX_SLOTS + " (was "
                    + shardIds.size() + "): list the shard of each remainder");
        }
        return byModulo(shardIds, SlotFunction.MAX_SLOTS);
    }

    /** Returns a schema whose number of slots is the largest multiple of the modulus up to the limit. */
    static ShardSchema byModulo(List<String> shardIds, int maxSlots) {
        return new ShardSchema(List.copyOf(shardIds), maxSlots - maxSlots % shardIds.size(), Map.of());
    }

    /**
     * Returns a copy that also shards a table.
     *
     * @param keyColumn a {@code NOT NULL} integer, UUID or text column, of the same kind in all tables
     */
    public ShardSchema withTable(String table, String keyColumn) {
        Map<String, String> extended = new LinkedHashMap<>(keyColumns);
        extended.put(Objects.requireNonNull(table), Objects.requireNonNull(keyColumn));
        return new ShardSchema(moduloShards, slotCount, extended);
    }

    /**
     * Checks the tables of a database, and returns the statements that it still needs: for three control tables, and for
     * a generated column, an index and a foreign key in each sharded table. It changes nothing. Run the same statements on
     * every shard, including later ones. Adding the column rewrites a table, and blocks its users meanwhile.
     *
     * @throws ShardingException if a table is missing, is sharded by another function, or could not be moved safely
     */
    public List<String> ddl(DataSource dataSource) throws SQLException {
        try (Transaction transaction = Database.connect("database", dataSource).beginRead()) {
            Dialect dialect = transaction.dialect();
            Set<String> existing = Catalog.listTables(transaction).keySet();
            Catalog catalog = readCatalog(transaction);
            SlotFunction function = function(catalog);
            List<String> statements = new ArrayList<>();
            ControlTables.definitions(dialect).forEach((name, definition) -> {
                if (resolve(name, existing).isEmpty()) {
                    statements.add(definition);
                }
            });
            // Until adoption, the database accepts every row.
            if (resolve("clockwise_present_slot", existing).isEmpty()) {
                statements.add("INSERT INTO clockwise_present_slot " + dialect.integersUpTo(function.slotCount() - 1));
            }
            for (Table table : catalog.tables()) {
                String name = dialect.quoteTable(table.name());
                if (table.slotColumn().isEmpty()) {
                    statements.addAll(dialect.addSlotColumn(
                            name, function.expression(dialect, table.key().name())));
                } else {
                    SchemaCheck.checkSlotExpression(transaction, table, function);
                }
                if (!catalog.hasSlotReference(table)) {
                    statements.add("ALTER TABLE " + name
                            + " ADD FOREIGN KEY (clockwise_slot) REFERENCES clockwise_present_slot (slot)");
                }
            }
            return statements.stream().map(statement -> statement + ";").toList();
        }
    }

    /**
     * Makes shards of databases on which the {@link #ddl} has run, and opens them. No row moves. With {@link #byHash},
     * empty databases share the slots evenly, and a database that has rows gets all of them. From now on, each database
     * rejects the rows of the others.
     *
     * <p>It may be repeated, also by several processes at once. After it has succeeded, it only {@linkplain Shards#open
     * opens} the shards.
     *
     * @throws ShardingException if the schemas differ or are unsafe, or a row is in the wrong database
     */
    public Shards adopt(Map<String, ? extends DataSource> dataSources) throws SQLException {
        Fleet fleet = new Fleet(dataSources);
        if (FleetState.latestGoal(fleet.readRecords()).generation() == 0) {
            SlotFunction function = null;
            for (Database database : fleet.databases()) {
                try (Transaction transaction = database.beginRead()) {
                    function = function(readPreparedCatalog(transaction));
                }
            }
            new Adoption(fleet, Objects.requireNonNull(function), moduloShards).run();
        }
        return new Shards(new SlotRouter(fleet), Shards.DEFAULT_TIMEOUT);
    }

    private Catalog readPreparedCatalog(Transaction transaction) throws SQLException {
        Catalog catalog = readCatalog(transaction);
        for (Table table : catalog.tables()) {
            if (table.slotColumn().isEmpty()) {
                throw new ShardingException(transaction.database() + ": the table " + table.name()
                        + " lacks the column clockwise_slot: run the statements of ShardSchema.ddl on each database");
            }
        }
        return catalog;
    }

    /** Reads the tables of this schema, and those that are sharded already. */
    private Catalog readCatalog(Transaction transaction) throws SQLException {
        if (keyColumns.isEmpty()) {
            throw new IllegalStateException("the schema has no table: call withTable for each table to shard");
        }
        Map<String, Boolean> tables = Catalog.listTables(transaction);
        Map<String, String> keys = new HashMap<>();
        for (Map.Entry<String, String> table : keyColumns.entrySet()) {
            String name = resolve(table.getKey(), tables.keySet())
                    .orElseThrow(() -> new ShardingException(
                            transaction.database() + ": there is no table " + table.getKey() + ": create it first"));
            keys.put(name, table.getValue());
        }
        List<String> names = tables.keySet().stream()
                .filter(name -> keys.containsKey(name) || tables.getOrDefault(name, false))
                .toList();
        return Catalog.read(transaction, names, keys);
    }

    /** Finds a table by its exact name, or else regardless of case and quotes. */
    private static Optional<String> resolve(String name, Set<String> tables) {
        return Stream.<Predicate<String>>of(
                        name::equals, table -> table.replace("\"", "").equalsIgnoreCase(name))
                .flatMap(matches -> tables.stream().filter(matches))
                .findFirst();
    }

    private SlotFunction function(Catalog catalog) throws ShardingException {
        Column key = catalog.tables().get(0).key();
        KeyType keyType = Objects.requireNonNull(key.keyType());
        if (moduloShards.isEmpty()) {
            return new SlotFunction(SlotFunction.Kind.MD5, slotCount, keyType);
        }
        if (keyType != KeyType.INTEGER) {
            throw new ShardingException(
                    "byModulo needs integer keys, but " + key + " is " + key.definition() + ": use byHash");
        }
        return new SlotFunction(SlotFunction.Kind.MODULO, slotCount, keyType);
    }
}
