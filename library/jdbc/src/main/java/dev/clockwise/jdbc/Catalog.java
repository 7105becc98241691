package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The sharded tables of one database. Reading it refuses any table whose rows a handover could lose or change.
 *
 * @param tables parents before their children
 * @param definitions the columns and constraints, which must be the same at each shard
 */
record Catalog(Database database, List<Table> tables, List<Reference> references, Set<String> definitions) {

    /** Returns the names of all tables, and for each whether it has the slot column. */
    static Map<String, Boolean> listTables(Transaction transaction) throws SQLException {
        return transaction.queryMap(
                transaction.dialect().tablesQuery(), row -> row.getString(1), row -> row.getBoolean(2));
    }

    static List<String> shardedTables(Transaction transaction) throws SQLException {
        Map<String, Boolean> tables = listTables(transaction);
        return tables.keySet().stream().filter(tables::get).toList();
    }

    /**
     * Reads and checks the definitions of tables.
     *
     * @param newKeys the key column of each table that may still lack the slot column
     */
    static Catalog read(Transaction transaction, List<String> names, Map<String, String> newKeys) throws SQLException {
        Database database = transaction.database();
        Dialect dialect = database.dialect();
        if (names.isEmpty()) {
            throw new ShardingException(database + " has no sharded table: create the tables there, and run the"
                    + " statements of ShardSchema.ddl");
        }
        List<Column> columns = query(transaction, dialect.columnsQuery(), names, Column::of);
        List<Reference> references = query(transaction, dialect.referencesQuery(), names, Reference::of);
        TableRules rules = new TableRules(database, references);
        rules.refuseAny(query(transaction, dialect.tableProblemsQuery(), names, TableRules::describeProblem));
        List<Table> tables = new ArrayList<>();
        for (String name : names) {
            List<Column> own = columns.stream()
                    .filter(column -> column.table().equals(name))
                    .sorted(Comparator.comparing(Column::name))
                    .toList();
            tables.add(rules.checkTable(name, own, newKeys.get(name)));
        }
        rules.checkReferences(tables);

        Set<String> definitions = new TreeSet<>(query(
                transaction, dialect.constraintsQuery(), names, row -> row.getString(1) + " " + row.getString(2)));
        for (Table table : tables) {
            definitions.add(table.name() + " sharded by " + table.key().name());
            table.columns().stream()
                    .filter(column -> !column.isSlot())
                    .forEach(column -> definitions.add(column + " "
                            + column.definition() + (column.isNullable() ? "" : " NOT NULL")
                            + (column.expression() == null ? "" : " AS " + column.expression())));
        }
        references.forEach(reference -> definitions.add(reference.table() + "." + reference.column() + " REFERENCES "
                + reference.parentTable() + "." + reference.parentColumn()));
        return new Catalog(database, rules.parentsFirst(tables), references, definitions);
    }

    private static <T> List<T> query(
            Transaction transaction, String template, List<String> names, Transaction.RowMapper<T> mapper)
            throws SQLException {
        String[] parts = template.split("%s", -1);
        Object[] parameters = Collections.nCopies(parts.length - 1, names).stream()
                .flatMap(List::stream)
                .toArray();
        return transaction.query(String.join(Transaction.markers(names.size()), parts), mapper, parameters);
    }

    List<String> names() {
        return tables.stream().map(Table::name).toList();
    }

    /** Returns whether the database refuses to give up a slot while the table has rows of it. */
    boolean hasSlotReference(Table table) {
        return references.stream()
                .anyMatch(reference -> reference.table().equals(table.name())
                        && reference.isToPresentSlots()
                        && reference.preventsDeletion());
    }

    /** Returns a definition that only one of the two catalogs has, with the database that has it. */
    Optional<String> difference(Catalog other) {
        return onlyHere(other).or(() -> other.onlyHere(this));
    }

    private Optional<String> onlyHere(Catalog other) {
        return definitions.stream()
                .filter(definition -> !other.definitions.contains(definition))
                .map(definition -> "only " + database + " has " + definition)
                .findFirst();
    }
}
