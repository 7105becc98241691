package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** MariaDB 10.11 and later, with InnoDB. A slot's lock is the lock of its row in {@code clockwise_slot}. */
enum MariaDbDialect implements Dialect {
    INSTANCE;

    /** The error for a row that has changed since the snapshot, with {@code innodb_snapshot_isolation}. */
    private static final int RECORD_CHANGED = 1020;

    /** That error, a lock wait timeout, a deadlock and a statement timeout. */
    private static final Set<Integer> CONFLICT_CODES = Set.of(RECORD_CHANGED, 1205, 1213, 1969);

    /** This SQL mode accepts every stored value, such as a zero date. The comparison finds any that it changes. */
    private static final Map<String, Object> TEXT_VARIABLES =
            Map.of("sql_mode", "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'", "time_zone", "'+00:00'");

    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    @Override
    public String hashExpression(String column) {
        return "CONV(LEFT(MD5(CONVERT(" + column + " USING utf8mb4)), 3), 16, 10)";
    }

    @Override
    public List<String> addSlotColumn(String table, String expression) {
        return List.of("ALTER TABLE " + table + " ADD clockwise_slot SMALLINT AS (" + expression
                + ") STORED INVISIBLE, ADD INDEX clockwise_slot (clockwise_slot)");
    }

    @Override
    public String integersUpTo(int last) {
        return "SELECT seq FROM seq_0_to_" + last;
    }

    @Override
    public String largeTextType() {
        return "MEDIUMTEXT";
    }

    @Override
    public String tableOptions() {
        return " ENGINE = InnoDB";
    }

    @Override
    public Settings readSettings() {
        return sessionSettings(TEXT_VARIABLES);
    }

    @Override
    public Settings writeSettings(long statementTimeoutMillis) {
        long idleSeconds = statementTimeoutMillis / 1000 + 3;
        Map<String, Object> variables = new HashMap<>(TEXT_VARIABLES);
        variables.put("foreign_key_checks", 1);
        variables.put("unique_checks", 1);
        variables.put("max_statement_time", statementTimeoutMillis / 1000.0);
        variables.put("innodb_lock_wait_timeout", 1);
        variables.put("idle_transaction_timeout", idleSeconds);
        variables.put("net_read_timeout", idleSeconds);
        variables.put("net_write_timeout", idleSeconds);
        return sessionSettings(variables);
    }

    /** Keeps the earlier values in user variables. */
    private static Settings sessionSettings(Map<String, Object> variables) {
        StringJoiner change = new StringJoiner(", ", "SET ", "");
        StringJoiner restore = new StringJoiner(", ", "SET ", "");
        variables.forEach((name, value) -> {
            change.add("@clockwise_" + name + " = @@" + name + ", " + name + " = " + value);
            restore.add(name + " = @clockwise_" + name);
        });
        return new Settings(change.toString(), "", restore.toString());
    }

    @Override
    public boolean isConflict(SQLException e) {
        return CONFLICT_CODES.contains(e.getErrorCode());
    }

    @Override
    public boolean abortsTransaction(SQLException e) {
        return Dialect.super.abortsTransaction(e) || e.getErrorCode() == RECORD_CHANGED;
    }

    @Override
    public @Nullable SlotRecord tryLockSlot(Connection connection, int slot) throws SQLException {
        return SlotRecord.queryOne(connection, slot, " LOCK IN SHARE MODE SKIP LOCKED");
    }

    @Override
    public Map<Integer, SlotRecord> lockSlots(Transaction transaction, List<Integer> slots, long timeoutMillis)
            throws SQLException {
        // A lock wait timeout has only whole seconds.
        return SlotRecord.query(
                transaction,
                "SET STATEMENT max_statement_time = " + timeoutMillis / 1000.0
                        + ", innodb_lock_wait_timeout = 3600 FOR " + SlotRecord.select(slots) + " FOR UPDATE");
    }

    @Override
    public long lockGeneration(Transaction transaction) throws SQLException {
        return ControlTables.generation(transaction, " LOCK IN SHARE MODE");
    }

    @Override
    public String tablesQuery() {
        return """
            SELECT TABLE_NAME, BINARY TABLE_NAME IN (SELECT BINARY TABLE_NAME FROM information_schema.COLUMNS
              WHERE TABLE_SCHEMA = DATABASE() AND COLUMN_NAME = 'clockwise_slot' AND IS_GENERATED = 'ALWAYS')
            FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_TYPE NOT IN ('VIEW', 'SEQUENCE')""";
    }

    @Override
    public String columnsQuery() {
        return """
            SELECT TABLE_NAME, COLUMN_NAME, DATA_TYPE, CONCAT_WS(' ', COLUMN_TYPE, COLLATION_NAME), IS_NULLABLE = 'YES',
              GENERATION_EXPRESSION,
              LOCATE(CONCAT('`', REPLACE(COLUMN_NAME, '`', '``'), '`'), MAX(
                IF(COLUMN_NAME = 'clockwise_slot', GENERATION_EXPRESSION, '')) OVER (PARTITION BY TABLE_NAME)) > 0,
              IF(LOCATE('auto_increment', EXTRA) > 0, 'AUTO_INCREMENT',
                NULLIF(REGEXP_SUBSTR(COLUMN_DEFAULT, '(?<=^nextval[(]).*(?=[)]$)'), '')),
              CASE WHEN DATA_TYPE RLIKE 'int$' AND NOT COLUMN_TYPE RLIKE 'zerofill|point' THEN 'INTEGER'
                WHEN DATA_TYPE = 'uuid' THEN 'UUID'
                WHEN DATA_TYPE = 'varchar' AND COLLATION_NAME RLIKE '_nopad_bin$' THEN 'TEXT' END,
              DATA_TYPE RLIKE 'int$|char$|text$|blob$|binary$|^(decimal|float|double|bit|date|time|year|enum|set|uuid|inet)'
                OR DATA_TYPE RLIKE 'geometry|linestring|polygon',
              DATA_TYPE RLIKE 'char$|text$|blob$|binary$|bit|geometry|point|linestring|polygon',
              COALESCE(CHARACTER_OCTET_LENGTH > 255, DATA_TYPE RLIKE 'geometry|multi|linestring|polygon'),
              LOCATE('VIRTUAL', EXTRA) > 0
            FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN (%s)""";
    }

    @Override
    public String referencesQuery() {
        return """
            SELECT k.CONSTRAINT_NAME, k.TABLE_NAME, k.COLUMN_NAME, k.REFERENCED_TABLE_NAME, k.REFERENCED_COLUMN_NAME,
              FALSE, r.DELETE_RULE IN ('RESTRICT', 'NO ACTION'), r.UPDATE_RULE NOT IN ('RESTRICT', 'NO ACTION')
            FROM information_schema.KEY_COLUMN_USAGE k JOIN information_schema.REFERENTIAL_CONSTRAINTS r
              ON (r.TABLE_NAME, r.CONSTRAINT_NAME) = (k.TABLE_NAME, k.CONSTRAINT_NAME)
            WHERE k.TABLE_SCHEMA = DATABASE() AND r.CONSTRAINT_SCHEMA = DATABASE() AND k.REFERENCED_TABLE_SCHEMA = DATABASE()
              AND (k.TABLE_NAME IN (%s) OR k.REFERENCED_TABLE_NAME IN (%s))""";
    }

    @Override
    public String constraintsQuery() {
        return """
            SELECT TABLE_NAME, CONCAT('UNIQUE (', GROUP_CONCAT(CONCAT_WS(' ', COLUMN_NAME, SUB_PART) ORDER BY SEQ_IN_INDEX), ')')
            FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN (%s) AND NOT NON_UNIQUE
            GROUP BY TABLE_NAME, INDEX_NAME
            UNION SELECT TABLE_NAME, CONCAT('CHECK (', CHECK_CLAUSE, ')')
            FROM information_schema.CHECK_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = DATABASE() AND TABLE_NAME IN (%s)""";
    }

    @Override
    public String tableProblemsQuery() {
        return """
            SELECT EVENT_OBJECT_TABLE, 'TRIGGER', TRIGGER_NAME FROM information_schema.TRIGGERS
            WHERE EVENT_OBJECT_SCHEMA = DATABASE() AND EVENT_OBJECT_TABLE IN (%s) AND EVENT_MANIPULATION <> 'UPDATE'
            UNION SELECT TABLE_NAME, 'STORAGE', CONCAT_WS(' ', ENGINE, NULLIF(TABLE_TYPE, 'BASE TABLE'), NULLIF(CREATE_OPTIONS, ''))
            FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN (%s)
              AND (ENGINE <> 'InnoDB' OR TABLE_TYPE <> 'BASE TABLE' OR CREATE_OPTIONS RLIKE 'partitioned')""";
    }

    @Override
    public String databaseProblemsQuery() {
        return """
            SELECT CONCAT('innodb_flush_log_at_trx_commit is ', @@innodb_flush_log_at_trx_commit,
              ', so a crash could lose rows that their source has deleted: set it to 1')
            FROM DUAL WHERE @@innodb_flush_log_at_trx_commit IN (0, 2)
            UNION SELECT CONCAT('the binary log is on with sync_binlog = ', @@sync_binlog,
              ', so a power failure could lose rows that their source has deleted: set it to 1')
            FROM DUAL WHERE @@log_bin AND @@sync_binlog <> 1
            UNION SELECT CONCAT('the table ', CONSTRAINT_SCHEMA, '.', TABLE_NAME, ' of another database references',
              ' the sharded table ', REFERENCED_TABLE_NAME, ': drop its foreign key ', CONSTRAINT_NAME)
            FROM information_schema.REFERENTIAL_CONSTRAINTS
            WHERE UNIQUE_CONSTRAINT_SCHEMA = DATABASE() AND CONSTRAINT_SCHEMA <> DATABASE()
              AND REFERENCED_TABLE_NAME IN (SELECT TABLE_NAME FROM information_schema.COLUMNS
                WHERE TABLE_SCHEMA = DATABASE() AND COLUMN_NAME = 'clockwise_slot')""";
    }

    @Override
    public SequenceCheck.Values futureValues(Transaction transaction, String table, Column column) throws SQLException {
        if (!"AUTO_INCREMENT".equals(column.sequence())) {
            String sql = "SELECT next_not_cached_value, IF(increment < 0, minimum_value, maximum_value),"
                    + " IF(increment = 0, @@auto_increment_increment, increment) FROM " + column.sequence();
            return transaction.query(sql, SequenceCheck.Values::of).get(0);
        }
        String sql = """
            SELECT @@auto_increment_offset + @@auto_increment_increment * CEILING(
                (CAST(AUTO_INCREMENT AS DECIMAL(20)) - @@auto_increment_offset) / @@auto_increment_increment),
              9223372036854775807, @@auto_increment_increment
            FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = ?""";
        return transaction.query(sql, SequenceCheck.Values::of, table).get(0);
    }

    @Override
    public String fromSlots(String table, String slotColumn, Collection<Integer> slots) {
        return " FROM " + joinSlots(table, slotColumn, slots);
    }

    @Override
    public String deleteSlots(String table, String slotColumn, Collection<Integer> slots) {
        return "DELETE FROM " + table + " USING " + joinSlots(table, slotColumn, slots);
    }

    /**
     * Forces one index lookup per slot. For an IN list, the optimizer may scan the table or the whole index. That waits for
     * the rows of other slots, and deadlocks with their transactions.
     */
    private static String joinSlots(String table, String slotColumn, Collection<Integer> slots) {
        String batch = slots.stream()
                .map(slot -> "SELECT " + slot + " clockwise_batch")
                .collect(Collectors.joining(" UNION ALL "));
        String index = slotColumn.equals("clockwise_slot") ? slotColumn : "PRIMARY";
        return "(" + batch + ") clockwise_batch STRAIGHT_JOIN " + table + " FORCE INDEX (" + index + ") ON "
                + slotColumn + " = clockwise_batch";
    }

    /** Strings are read in their own character set. A FLOAT prints only six digits, and an ENUM's error value as ''. */
    @Override
    public String readExpression(Column column) {
        String name = quote(column.name());
        if (column.isBinary()) {
            return "CONVERT(" + name + " USING binary)";
        }
        return switch (column.type()) {
            case "float" -> "CAST(CAST(" + name + " AS DOUBLE) AS CHAR)";
            case "enum" -> "IF(" + name + " = 0, 'not a label of this type', CAST(" + name + " AS CHAR))";
            default -> "CAST(" + name + " AS CHAR)";
        };
    }

    @Override
    public void insert(Transaction transaction, Table table, List<@Nullable Object[]> rows) throws SQLException {
        Dialect.insertValues(
                transaction, table.insertInto(this), table.writtenColumns().size(), rows);
    }
}
