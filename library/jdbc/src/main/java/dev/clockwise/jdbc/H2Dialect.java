package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * H2 2.3, for demonstrations and tests. It has no shared row locks, so the transactions of one slot run one at a time.
 * Its foreign keys take no locks, so a handover is not protected from a transaction that inserts another key's rows.
 */
enum H2Dialect implements Dialect {
    INSTANCE;

    @Override
    public String hashExpression(String column) {
        return "BITAND(CAST(CAST(HASH('MD5', CAST(" + column + " AS VARCHAR)) AS BINARY(2)) AS SMALLINT), 65535) / 16";
    }

    @Override
    public List<String> addSlotColumn(String table, String expression) {
        // The foreign key creates the index.
        return List.of("ALTER TABLE " + table + " ADD clockwise_slot SMALLINT INVISIBLE GENERATED ALWAYS AS ("
                + expression + ")");
    }

    @Override
    public String integersUpTo(int last) {
        return "SELECT * FROM SYSTEM_RANGE(0, " + last + ")";
    }

    /** REPEATABLE READ would take each table's snapshot on its first use. */
    @Override
    public int snapshotIsolation() {
        return Connection.TRANSACTION_SERIALIZABLE;
    }

    @Override
    public Settings readOnlySettings() {
        return Settings.NONE;
    }

    @Override
    public Settings readSettings() {
        return Settings.NONE;
    }

    @Override
    public Settings writeSettings(long statementTimeoutMillis) {
        return Settings.NONE;
    }

    @Override
    public boolean isConflict(SQLException e) {
        return Set.of("40001", "HYT00", "90131").contains(String.valueOf(e.getSQLState()));
    }

    @Override
    public @Nullable SlotRecord tryLockSlot(Connection connection, int slot) throws SQLException {
        return SlotRecord.queryOne(connection, slot, " FOR UPDATE SKIP LOCKED");
    }

    @Override
    public Map<Integer, SlotRecord> lockSlots(Transaction transaction, List<Integer> slots, long timeoutMillis)
            throws SQLException {
        return SlotRecord.query(transaction, SlotRecord.select(slots) + " FOR UPDATE WAIT " + timeoutMillis / 1000.0);
    }

    @Override
    public long lockGeneration(Transaction transaction) throws SQLException {
        return ControlTables.generation(transaction, " FOR UPDATE");
    }

    @Override
    public String tablesQuery() {
        return """
            SELECT TABLE_NAME, BOOL_OR(UPPER(COLUMN_NAME) = 'CLOCKWISE_SLOT' AND IS_GENERATED = 'ALWAYS')
            FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_SCHEMA = CURRENT_SCHEMA GROUP BY TABLE_NAME""";
    }

    @Override
    public String columnsQuery() {
        return """
            SELECT TABLE_NAME, COLUMN_NAME, UPPER(DATA_TYPE),
              DATA_TYPE_SQL(TABLE_SCHEMA, TABLE_NAME, 'TABLE', DTD_IDENTIFIER), IS_NULLABLE = 'YES', GENERATION_EXPRESSION,
              LOCATE(QUOTE_IDENT(COLUMN_NAME), MAX(CASE WHEN UPPER(COLUMN_NAME) = 'CLOCKWISE_SLOT'
                THEN GENERATION_EXPRESSION ELSE '' END) OVER (PARTITION BY TABLE_NAME)) > 0,
              CASE WHEN IS_IDENTITY = 'YES' THEN 'IDENTITY' END,
              CASE WHEN REGEXP_LIKE(DATA_TYPE, 'INT(EGER){0,1}$', 'i') THEN 'INTEGER' WHEN UPPER(DATA_TYPE) = 'UUID' THEN 'UUID'
                WHEN UPPER(DATA_TYPE) = 'CHARACTER VARYING' THEN 'TEXT' END,
              NOT REGEXP_LIKE(DATA_TYPE, 'ARRAY|ROW|JAVA_OBJECT', 'i'),
              REGEXP_LIKE(DATA_TYPE, 'BINARY|JSON', 'i'), REGEXP_LIKE(DATA_TYPE, 'CHAR|BINARY|JSON|GEOMETRY', 'i'), FALSE
            FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_SCHEMA = CURRENT_SCHEMA AND TABLE_NAME IN (%s)""";
    }

    @Override
    public String referencesQuery() {
        return """
            SELECT r.CONSTRAINT_NAME, c.TABLE_NAME, c.COLUMN_NAME, p.TABLE_NAME, p.COLUMN_NAME,
              FALSE, r.DELETE_RULE IN ('RESTRICT', 'NO ACTION'), FALSE
            FROM INFORMATION_SCHEMA.REFERENTIAL_CONSTRAINTS r
              JOIN INFORMATION_SCHEMA.KEY_COLUMN_USAGE c
                ON c.CONSTRAINT_SCHEMA = r.CONSTRAINT_SCHEMA AND c.CONSTRAINT_NAME = r.CONSTRAINT_NAME
              JOIN INFORMATION_SCHEMA.KEY_COLUMN_USAGE p ON p.CONSTRAINT_SCHEMA = r.UNIQUE_CONSTRAINT_SCHEMA
                AND p.CONSTRAINT_NAME = r.UNIQUE_CONSTRAINT_NAME AND p.ORDINAL_POSITION = c.POSITION_IN_UNIQUE_CONSTRAINT
            WHERE p.TABLE_SCHEMA = CURRENT_SCHEMA AND (c.TABLE_NAME IN (%s) OR p.TABLE_NAME IN (%s))""";
    }

    @Override
    public String constraintsQuery() {
        return """
            SELECT TABLE_NAME, 'UNIQUE (' || LISTAGG(COLUMN_NAME, ',') WITHIN GROUP (ORDER BY ORDINAL_POSITION) || ')'
            FROM INFORMATION_SCHEMA.INDEX_COLUMNS WHERE TABLE_SCHEMA = CURRENT_SCHEMA AND TABLE_NAME IN (%s) AND IS_UNIQUE
            GROUP BY TABLE_NAME, INDEX_NAME""";
    }

    @Override
    public String tableProblemsQuery() {
        return """
            SELECT EVENT_OBJECT_TABLE, 'TRIGGER', TRIGGER_NAME FROM INFORMATION_SCHEMA.TRIGGERS
            WHERE EVENT_OBJECT_SCHEMA = CURRENT_SCHEMA AND EVENT_OBJECT_TABLE IN (%s) AND EVENT_MANIPULATION <> 'UPDATE'""";
    }

    @Override
    public String databaseProblemsQuery() {
        return """
            SELECT 'commits are written later, so a crash could lose rows: add ;WRITE_DELAY=0 to the URL'
            FROM INFORMATION_SCHEMA.SETTINGS
            WHERE SETTING_NAME = 'WRITE_DELAY' AND SETTING_VALUE <> '0' AND DATABASE_PATH() IS NOT NULL""";
    }

    @Override
    public SequenceCheck.Values futureValues(Transaction transaction, String table, Column column) throws SQLException {
        String sql = """
            SELECT IDENTITY_BASE, CASE WHEN IDENTITY_INCREMENT > 0 THEN IDENTITY_MAXIMUM ELSE IDENTITY_MINIMUM END,
              IDENTITY_INCREMENT
            FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_SCHEMA = CURRENT_SCHEMA AND TABLE_NAME = ? AND COLUMN_NAME = ?""";
        return transaction
                .query(sql, SequenceCheck.Values::of, table, column.name())
                .get(0);
    }

    @Override
    public String readExpression(Column column) {
        return "CAST(" + quote(column.name()) + (column.isBinary() ? " AS VARBINARY)" : " AS VARCHAR)");
    }

    @Override
    public void insert(Transaction transaction, Table table, List<@Nullable Object[]> rows) throws SQLException {
        Dialect.insertValues(
                transaction,
                table.insertInto(this) + " OVERRIDING SYSTEM VALUE",
                table.writtenColumns().size(),
                rows);
    }
}
