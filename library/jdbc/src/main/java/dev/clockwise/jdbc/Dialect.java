package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The SQL that differs between database products. Implementations are stateless. */
interface Dialect {

    /**
     * Statements that configure a connection. Each is empty if it is not needed.
     *
     * @param session runs once, and {@code restoreSession} undoes it
     * @param transaction runs first in each transaction, and lasts until its end
     */
    record Settings(String session, String transaction, String restoreSession) {
        static final Settings NONE = new Settings("", "", "");
    }

    static Dialect of(DatabaseMetaData metadata) throws SQLException {
        String product = metadata.getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> PostgresDialect.INSTANCE;
            case "MariaDB" -> MariaDbDialect.INSTANCE;
            case "H2" -> H2Dialect.INSTANCE;
            default ->
                throw new ShardingException("the driver reports the database " + product
                        + ", which is not supported: use PostgreSQL or MariaDB, each with its own driver");
        };
    }

    // Names and DDL

    default String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    /** Returns the SQL for a table name that a catalog query has returned. */
    default String quoteTable(String name) {
        return quote(name);
    }

    /** Returns the expression for {@link SlotFunction.Kind#MD5} of a quoted column. */
    String hashExpression(String column);

    /** Returns the statements that add the generated slot column to a quoted table, with an index. */
    List<String> addSlotColumn(String table, String expression);

    /** Returns a query for the integers from 0 to {@code last}. */
    String integersUpTo(int last);

    /** Returns a type for 300,000 characters. */
    default String largeTextType() {
        return "TEXT";
    }

    /** Returns what follows the column list in the {@code CREATE TABLE} of a control table. */
    default String tableOptions() {
        return "";
    }

    // Transactions and locks

    default int snapshotIsolation() {
        return Connection.TRANSACTION_REPEATABLE_READ;
    }

    default Settings readOnlySettings() {
        return new Settings("", "SET TRANSACTION READ ONLY", "");
    }

    /** Returns settings under which values and definitions have the same, exact text in every session. */
    Settings readSettings();

    /** Returns the {@link #readSettings}, and others that make commits durable, and limit statements and idle time. */
    Settings writeSettings(long statementTimeoutMillis);

    /** Returns whether the exception reports a lock or statement timeout, a deadlock or a serialization failure. */
    boolean isConflict(SQLException e);

    /** Returns whether the exception reports that the database has rolled back the transaction. */
    default boolean abortsTransaction(SQLException e) {
        return String.valueOf(e.getSQLState()).startsWith("40");
    }

    /**
     * Takes a slot's lock for an application's transaction without waiting, and then reads the slot's record.
     *
     * @return null if a mover holds the lock or waits for it
     */
    @Nullable
    SlotRecord tryLockSlot(Connection connection, int slot) throws SQLException;

    /** Takes the locks of slots exclusively, which waits for applications' transactions, and reads their records. */
    Map<Integer, SlotRecord> lockSlots(Transaction transaction, List<Integer> slots, long timeoutMillis)
            throws SQLException;

    /** Reads the generation, and keeps others from changing it until the transaction ends. */
    long lockGeneration(Transaction transaction) throws SQLException;

    /** Runs the constraint checks that would otherwise wait for the commit. */
    default void checkDeferredConstraints(Transaction transaction) throws SQLException {}

    // The catalog. A query with %s takes table names as parameters there. Catalog defines the result columns.

    String tablesQuery();

    String columnsQuery();

    String referencesQuery();

    String constraintsQuery();

    String tableProblemsQuery();

    /** Returns a query for problems that concern the whole database, each with its remedy. */
    String databaseProblemsQuery();

    /** Returns the values that the database will generate for a column that has a sequence. */
    SequenceCheck.Values futureValues(Transaction transaction, String table, Column column) throws SQLException;

    // Copying

    /** Returns the clauses that select a quoted table's rows of some slots. They must lock no other row. */
    default String fromSlots(String table, String slotColumn, Collection<Integer> slots) {
        return " FROM " + table + " WHERE " + slotColumn + " IN (" + Transaction.literals(slots) + ")";
    }

    default String deleteSlots(String table, String slotColumn, Collection<Integer> slots) {
        return "DELETE" + fromSlots(table, slotColumn, slots);
    }

    /** Returns an expression for a column's exact value: bytes if {@link Column#isBinary}, and otherwise text. */
    String readExpression(Column column);

    /** Inserts rows whose first values are those of the written columns, read with {@link #readExpression}. */
    void insert(Transaction transaction, Table table, List<@Nullable Object[]> rows) throws SQLException;

    /** Inserts rows with one statement, for databases that convert text and bytes to a column's type. */
    static void insertValues(Transaction transaction, String insertInto, int columns, List<@Nullable Object[]> rows)
            throws SQLException {
        String row = "(" + Transaction.markers(columns) + ")";
        transaction.update(
                insertInto + " VALUES " + String.join(",", Collections.nCopies(rows.size(), row)),
                rows.stream()
                        .flatMap(values -> Arrays.stream(values, 0, columns))
                        .toArray());
    }
}
