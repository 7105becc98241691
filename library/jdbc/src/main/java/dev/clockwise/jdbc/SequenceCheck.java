package dev.clockwise.jdbc;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that no shard will generate an ID that another one has or will generate. After a move, such an ID would make
 * inserts fail, or would stop the next move.
 */
final class SequenceCheck {

    /** The values that a sequence has yet to generate: from {@code next} toward {@code last}, in steps. */
    record Values(BigInteger next, BigInteger last, BigInteger step) {

        static Values of(ResultSet row) throws SQLException {
            return new Values(integer(row, 1), integer(row, 2), integer(row, 3));
        }

        BigInteger lowest() {
            return next.min(last);
        }

        BigInteger highest() {
            return next.max(last);
        }

        boolean overlaps(Values other) {
            return lowest().max(other.lowest()).compareTo(highest().min(other.highest())) <= 0
                    && next.subtract(other.next).mod(step.gcd(other.step)).signum() == 0;
        }
    }

    private SequenceCheck() {}

    static void check(Collection<Database> databases, List<String> tables) throws SQLException {
        Map<String, Map<Database, Values>> valuesByColumn = new HashMap<>();
        for (Database database : databases) {
            for (Column column : sequenceColumns(database, tables)) {
                Values values = futureValues(database, column);
                Map<Database, Values> others =
                        valuesByColumn.computeIfAbsent(column.toString(), name -> new HashMap<>());
                for (Database other : databases) {
                    Values otherValues = others.get(other);
                    if ((otherValues != null && values.overlaps(otherValues))
                            || (!other.equals(database) && hasFutureValue(other, column, database, values))) {
                        throw new ShardingException(
                                database + " will generate values of " + column + " that " + other
                                        + " also has or generates: generate IDs in the application, or give all shards the same"
                                        + " increment, different offsets, and a start above the highest ID (on MariaDB, with auto_increment_increment and auto_increment_offset)");
                    }
                }
                others.put(database, values);
            }
        }
    }

    private static List<Column> sequenceColumns(Database database, List<String> tables) throws SQLException {
        try (Transaction transaction = database.beginRead()) {
            return Catalog.read(transaction, tables, Map.of()).tables().stream()
                    .flatMap(table -> table.columns().stream())
                    .filter(column -> column.sequence() != null)
                    .toList();
        }
    }

    private static Values futureValues(Database database, Column column) throws SQLException {
        try (Transaction transaction = database.beginRead()) {
            return database.dialect().futureValues(transaction, column.table(), column);
        }
    }

    private static boolean hasFutureValue(Database holder, Column column, Database generator, Values values)
            throws SQLException {
        String name = holder.dialect().quote(column.name());
        String sql = "SELECT " + name + " FROM " + holder.dialect().quoteTable(column.table()) + " WHERE " + name
                + " BETWEEN " + values.lowest() + " AND " + values.highest() + " AND MOD(" + name + " - "
                + values.next() + ", " + values.step() + ") = 0 ORDER BY 1 DESC LIMIT 1";
        List<BigInteger> found;
        try (Transaction transaction = holder.beginRead()) {
            found = transaction.query(sql, row -> integer(row, 1));
        }
        // The value may have been generated and moved since the sequence was read.
        return !found.isEmpty()
                && futureValues(generator, column).overlaps(new Values(found.get(0), found.get(0), values.step()));
    }

    private static BigInteger integer(ResultSet row, int column) throws SQLException {
        return row.getBigDecimal(column).toBigInteger();
    }
}
