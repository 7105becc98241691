package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that databases can exchange the rows of slots. It only reads. */
final class SchemaCheck {

    private SchemaCheck() {}

    /** Checks each database, and compares them. Returns the catalog of the first. */
    static Catalog check(Collection<Database> databases, SlotFunction function) throws SQLException {
        List<Catalog> catalogs = new ArrayList<>();
        for (Database database : databases) {
            Catalog catalog = check(database, function);
            catalogs.add(catalog);
            Catalog first = catalogs.get(0);
            Optional<String> difference = first.difference(catalog);
            if (difference.isPresent()) {
                throw new ShardingException("the schemas of " + first.database() + " and " + database + " differ ("
                        + difference.get() + "): apply the same migrations to both");
            }
        }
        return catalogs.get(0);
    }

    private static Catalog check(Database database, SlotFunction function) throws SQLException {
        try (Transaction transaction = database.beginRead()) {
            Catalog catalog = Catalog.read(transaction, Catalog.shardedTables(transaction), Map.of());
            new TableRules(database, List.of())
                    .refuseAny(transaction.query(database.dialect().databaseProblemsQuery(), row -> row.getString(1)));
            for (Table table : catalog.tables()) {
                if (!catalog.hasSlotReference(table)) {
                    throw new ShardingException(database + ": the table " + table.name() + " lacks a foreign key to"
                            + " clockwise_present_slot that does not cascade, or this user cannot see it: run the statements of"
                            + " ShardSchema.ddl, or connect with all privileges");
                }
                checkSlotExpression(transaction, table, function);
            }
            return catalog;
        }
    }

    /** Has the database compute the slots of some keys with the table's own expression. */
    static void checkSlotExpression(Transaction transaction, Table table, SlotFunction function) throws SQLException {
        String expression = table.slotColumn().map(Column::expression).orElseThrow();
        String type = function.keyType() == KeyType.INTEGER ? "DECIMAL(20)" : "VARCHAR(64)";
        String sql = "SELECT " + expression + " FROM (SELECT CAST(? AS " + type + ") AS "
                + transaction.dialect().quote(table.key().name()) + ") sample";
        for (String key : function.keyType().samples()) {
            if (table.key().keyType() != function.keyType()
                    || transaction.query(sql, row -> row.getInt(1), key).get(0) != function.slotOf(key)) {
                throw new ShardingException(
                        transaction.database() + ": " + table.name() + ".clockwise_slot does not compute " + function
                                + ": call ShardSchema.ddl and adopt with the same byHash or byModulo as the first time, on a UTF-8 database");
            }
        }
    }
}
