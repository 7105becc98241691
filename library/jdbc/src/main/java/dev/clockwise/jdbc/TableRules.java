package dev.clockwise.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rules that the tables of one database must follow, so that the rows of a slot can move on their own. */
record TableRules(Database database, List<Reference> references) {

    /** Reads a row of {@link Dialect#tableProblemsQuery}: a table, the kind of problem and a detail. */
    static String describeProblem(ResultSet row) throws SQLException {
        String detail = row.getString(3);
        return "the table " + row.getString(1)
                + switch (row.getString(2)) {
                    case "TRIGGER" ->
                        " has the trigger or rule " + detail + ", which would run when a move inserts or deletes rows:"
                                + " limit it to UPDATE, or do its work in the application";
                    case "ROW_SECURITY" ->
                        " has row security, which hides rows from " + detail
                                + ": adopt and reshard as a user with BYPASSRLS";
                    default ->
                        " uses " + detail + ", so a move could lose rows: make it an ordinary, logged table (InnoDB"
                                + " on MariaDB)";
                };
    }

    void refuseAny(List<String> problems) throws ShardingException {
        if (!problems.isEmpty()) {
            throw refusal(problems.get(0));
        }
    }

    /**
     * Checks a table's columns.
     *
     * @param keyName the key column, or null to take the one from which the slot is computed
     */
    Table checkTable(String name, List<Column> columns, @Nullable String keyName) throws ShardingException {
        List<Column> inputs = columns.stream().filter(Column::isKey).toList();
        List<Column> keys = keyName == null
                ? inputs
                : columns.stream()
                        .filter(column -> column.name().equalsIgnoreCase(keyName))
                        .toList();
        if (keyName != null && keys.size() != 1) {
            throw refusal("the table " + name + " has no column " + keyName + ": name its key column");
        }
        if (keys.size() != 1 || (columns.stream().anyMatch(Column::isSlot) && !inputs.equals(keys))) {
            throw refusal("the column " + name + ".clockwise_slot is not generated from "
                    + (keyName == null ? "one key column" : keyName)
                    + ": drop it, and run the statements of ShardSchema.ddl");
        }
        Table table = new Table(name, keys.get(0), columns);
        checkKey(table.key());
        for (Column column : table.writtenColumns()) {
            if (!column.isCopyable()) {
                throw refusal("the column " + column + " has the type " + column.definition() + ", which cannot be"
                        + " copied exactly: store the value itself, as text or bytes");
            }
        }
        return table;
    }

    private void checkKey(Column key) throws ShardingException {
        if (key.keyType() == null) {
            throw refusal("the key " + key + " has the type " + key.definition() + ", whose equal values could get"
                    + " different slots: use an integer, a UUID, or a VARCHAR that compares exactly (on MariaDB, COLLATE"
                    + " utf8mb4_nopad_bin)");
        }
        if (key.isNullable()) {
            throw refusal("the key " + key + " can be NULL, and such a row would have no slot: make it NOT NULL");
        }
        if (key.sequence() != null || key.expression() != null) {
            throw refusal(
                    "the database generates the key " + key + ", but the key must be known to choose the database:"
                            + " make it a plain column, and generate keys in the application");
        }
    }

    /** Checks that no foreign key can connect the rows of two slots, or those of a slot and an unsharded table. */
    void checkReferences(List<Table> tables) throws ShardingException {
        Map<String, Column> keys = tables.stream().collect(Collectors.toMap(Table::name, Table::key));
        for (Reference reference : references) {
            Column parentKey = keys.get(reference.parentTable());
            Column childKey = keys.get(reference.table());
            if (childKey != null
                    && reference.preventsGeneration()
                    && reference.column().equals(childKey.name())) {
                throw refusal("the foreign key " + reference.constraint() + " can update the key " + childKey
                        + ", from which MariaDB then cannot generate the slot: remove its ON UPDATE action");
            }
            if (parentKey != null && childKey == null) {
                throw refusal("the unsharded table " + reference.table() + " references the sharded table "
                        + reference.parentTable() + ": shard it by the same key, or drop its foreign key "
                        + reference.constraint());
            }
            if (parentKey != null && childKey != null && !pairs(reference.constraint(), childKey, parentKey)) {
                throw refusal("the foreign key " + reference.constraint() + " of " + reference.table()
                        + " can reference a row of another key: make it include " + childKey + " and " + parentKey);
            }
        }
        Column first = tables.get(0).key();
        for (Table table : tables) {
            if (table.key().keyType() != first.keyType()) {
                throw refusal("the key " + table.key() + " has the type "
                        + table.key().keyType() + ", but " + first + " has " + first.keyType()
                        + ": shard all tables by the same key");
            }
        }
    }

    private boolean pairs(String constraint, Column childKey, Column parentKey) {
        return references.stream()
                .anyMatch(pair -> pair.constraint().equals(constraint)
                        && pair.table().equals(childKey.table())
                        && pair.column().equals(childKey.name())
                        && pair.parentColumn().equals(parentKey.name()));
    }

    /** Sorts the tables into an order in which their rows can be inserted. */
    List<Table> parentsFirst(List<Table> tables) throws ShardingException {
        Map<String, Table> remaining = new TreeMap<>();
        tables.forEach(table -> remaining.put(table.name(), table));
        List<Table> sorted = new ArrayList<>();
        while (!remaining.isEmpty()) {
            String next = withoutParent(remaining.keySet(), reference -> true)
                    .or(() -> withoutParent(remaining.keySet(), reference -> !reference.isDeferrable()))
                    .orElseThrow(() -> refusal("the foreign keys among " + String.join(", ", remaining.keySet())
                            + " form a cycle, so rows cannot be inserted parents first: drop one, or on PostgreSQL make"
                            + " it DEFERRABLE"));
            sorted.add(remaining.remove(next));
        }
        return sorted;
    }

    private Optional<String> withoutParent(Set<String> names, Predicate<Reference> counts) {
        return names.stream()
                .filter(name -> references.stream()
                        .filter(counts)
                        .noneMatch(
                                reference -> reference.table().equals(name) && names.contains(reference.parentTable())))
                .findFirst();
    }

    private ShardingException refusal(String problem) {
        return new ShardingException(database + ": " + problem);
    }
}
