package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** PostgreSQL 13 and later. */
enum PostgresDialect implements Dialect {
    INSTANCE;

    /*
     * A slot's lock is an advisory lock. FOR SHARE would make every transaction a write, is refused in read-only
     * transactions, and lets new holders starve the mover.
     *
     * The lock and the read are two statements, so that under READ COMMITTED the read has a snapshot from after the
     * lock. At higher levels, the snapshot precedes the lock, which therefore must not wait. If a handover still commits
     * in between, the transaction reads the rows as they were when it began, and each write fails with a serialization
     * failure, because the handover has deleted the row or the parent row in clockwise_present_slot.
     */
    private static final String LOCK_SPACE = "'clockwise_slot'::regclass::oid::int";

    private static final String TRY_LOCK_SLOT =
            "SELECT pg_try_advisory_xact_lock_shared(" + LOCK_SPACE + ", ?); " + SlotRecord.SELECT + " WHERE slot = ?";

    /** A lock wait of the mover ends before deadlock detection would abort an application's transaction instead. */
    private static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = 500;";

    private static final String TEXT_SETTINGS = """
        SET LOCAL TimeZone = 'UTC'; SET LOCAL IntervalStyle = iso_8601; SET LOCAL lc_monetary = 'C'; SET LOCAL jit = off;
        SET LOCAL extra_float_digits = 3; SET LOCAL bytea_output = hex; SET LOCAL xmloption = content;""";

    @Override
    public String quoteTable(String name) {
        return name; // a regclass prints as a quoted name
    }

    @Override
    public String hashExpression(String column) {
        return "('x' || substr(md5(" + column + "::text), 1, 3))::bit(12)::int";
    }

    @Override
    public List<String> addSlotColumn(String table, String expression) {
        return List.of(
                "ALTER TABLE " + table + " ADD clockwise_slot SMALLINT GENERATED ALWAYS AS (" + expression + ") STORED",
                "CREATE INDEX ON " + table + " (clockwise_slot)");
    }

    @Override
    public String integersUpTo(int last) {
        return "SELECT generate_series(0, " + last + ")";
    }

    @Override
    public Settings readSettings() {
        return new Settings("", TEXT_SETTINGS, "");
    }

    @Override
    public Settings writeSettings(long statementTimeoutMillis) {
        // The TCP timeout covers a process that stops reading a result. The planner's statistics do not reflect a move,
        // and planning the catalog queries for each handover would take longer than running them.
        long idleMillis = statementTimeoutMillis + 3000;
        String settings = TEXT_SETTINGS + LOCK_TIMEOUT + """
            SET LOCAL statement_timeout = %s; SET LOCAL idle_in_transaction_session_timeout = %s;
            SET LOCAL tcp_user_timeout = %s; SET CONSTRAINTS ALL DEFERRED;
            SET LOCAL enable_seqscan = off; SET LOCAL plan_cache_mode = force_generic_plan;
            SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') <> 'remote_apply'""";
        return new Settings(
                "", String.format(Locale.ROOT, settings, statementTimeoutMillis, idleMillis, idleMillis), "");
    }

    @Override
    public boolean isConflict(SQLException e) {
        return Set.of("40001", "40P01", "55P03", "57014").contains(String.valueOf(e.getSQLState()));
    }

    @Override
    public @Nullable SlotRecord tryLockSlot(Connection connection, int slot) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(TRY_LOCK_SLOT)) {
            statement.setInt(1, slot);
            statement.setInt(2, slot);
            statement.execute();
            ResultSet lock = statement.getResultSet();
            if (!lock.next() || !lock.getBoolean(1)) {
                return null;
            }
            statement.getMoreResults();
            ResultSet row = statement.getResultSet();
            return row.next() ? SlotRecord.of(row) : null;
        }
    }

    @Override
    public Map<Integer, SlotRecord> lockSlots(Transaction transaction, List<Integer> slots, long timeoutMillis)
            throws SQLException {
        // lock_timeout would limit each lock, and not their sum.
        transaction.update("SELECT set_config('clockwise.timeout', current_setting('statement_timeout'), true);"
                + " SET LOCAL statement_timeout = " + timeoutMillis + "; SET LOCAL lock_timeout = 0;"
                + " SELECT pg_advisory_xact_lock(" + LOCK_SPACE + ", slot)"
                + " FROM unnest(ARRAY[" + Transaction.literals(slots) + "]) slot; " + LOCK_TIMEOUT
                + " SELECT set_config('statement_timeout', current_setting('clockwise.timeout'), true)");
        return SlotRecord.query(transaction, SlotRecord.select(slots) + " FOR UPDATE");
    }

    @Override
    public long lockGeneration(Transaction transaction) throws SQLException {
        // Unlike a shared row lock, a table lock queues behind a waiting writer.
        transaction.update("LOCK TABLE clockwise_shard IN SHARE MODE");
        return ControlTables.generation(transaction, "");
    }

    @Override
    public void checkDeferredConstraints(Transaction transaction) throws SQLException {
        transaction.update("SET CONSTRAINTS ALL IMMEDIATE");
    }

    @Override
    public String tablesQuery() {
        return """
            SELECT c.oid::regclass::text,
              EXISTS (SELECT FROM pg_constraint
                      WHERE conrelid = c.oid AND confrelid = to_regclass('clockwise_present_slot'))
              OR n.nspname = current_schema() AND EXISTS (SELECT FROM pg_attribute
                      WHERE attrelid = c.oid AND attname = 'clockwise_slot' AND attgenerated <> '')
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'""";
    }

    @Override
    public String columnsQuery() {
        // The table "part" has the types within a column's type: of domains, arrays and composite types.
        return """
            WITH RECURSIVE col AS (
              SELECT * FROM pg_attribute WHERE attrelid = ANY (ARRAY[%s]::regclass[]) AND attnum > 0 AND NOT attisdropped),
            part (attrelid, attnum, type) AS (
              SELECT attrelid, attnum, atttypid FROM col
              UNION SELECT p.attrelid, p.attnum, unnest(ARRAY[t.typbasetype, t.typelem]
                || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
              FROM part p JOIN pg_type t ON t.oid = p.type)
            SELECT a.attrelid::regclass::text, a.attname, format_type(a.atttypid, a.atttypmod),
              concat_ws(' ', format_type(a.atttypid, a.atttypmod), 'COLLATE ' || nullif(l.collname, 'default'),
                (SELECT string_agg(enumlabel, ',' ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)),
              NOT a.attnotnull, CASE WHEN a.attgenerated <> '' THEN pg_get_expr(d.adbin, d.adrelid) END,
              EXISTS (SELECT FROM col s
                JOIN pg_attrdef sd ON (sd.adrelid, sd.adnum) = (s.attrelid, s.attnum)
                JOIN pg_depend x ON (x.refclassid, x.refobjid, x.refobjsubid) = ('pg_class'::regclass, a.attrelid, a.attnum)
                WHERE s.attrelid = a.attrelid AND s.attname = 'clockwise_slot' AND s.attnum <> a.attnum
                  AND ((x.classid, x.objid) = ('pg_attrdef'::regclass, sd.oid)
                    OR (x.classid, x.objid, x.objsubid) = ('pg_class'::regclass, s.attrelid, s.attnum))),
              CASE WHEN a.attidentity <> '' THEN pg_get_serial_sequence(a.attrelid::regclass::text, a.attname)
                ELSE (SELECT min(seqrelid::regclass::text) FROM pg_depend JOIN pg_sequence ON seqrelid = refobjid
                      WHERE classid = 'pg_attrdef'::regclass AND objid = d.oid AND t.typcategory = 'N') END,
              CASE WHEN b.typname IN ('int2', 'int4', 'int8') THEN 'INTEGER' WHEN b.typname = 'uuid' THEN 'UUID'
                WHEN b.typname IN ('text', 'varchar') AND l.collisdeterministic THEN 'TEXT' END,
              NOT EXISTS (SELECT FROM part p WHERE (p.attrelid, p.attnum) = (a.attrelid, a.attnum)
                AND p.type = ANY (ARRAY['oid', 'tid', 'xid', 'regclass', 'regtype', 'regproc', 'regrole']::regtype[])),
              false, t.typlen < 0, a.attgenerated = 'v'
            FROM col a JOIN pg_type t ON t.oid = a.atttypid
              JOIN pg_type b ON b.oid = CASE t.typbasetype WHEN 0 THEN t.oid ELSE t.typbasetype END
              LEFT JOIN pg_collation l ON l.oid = a.attcollation
              LEFT JOIN pg_attrdef d ON (d.adrelid, d.adnum) = (a.attrelid, a.attnum)""";
    }

    @Override
    public String referencesQuery() {
        return """
            SELECT c.conname, t.child::text, a.attname, t.parent::text, r.attname,
              c.condeferrable, c.confdeltype IN ('a', 'r'), false
            FROM pg_constraint c CROSS JOIN unnest(c.conkey, c.confkey) k (child, parent)
              CROSS JOIN LATERAL (SELECT coalesce(pg_partition_root(c.conrelid), c.conrelid::regclass),
                coalesce(pg_partition_root(c.confrelid), c.confrelid::regclass)) t (child, parent)
              JOIN pg_attribute a ON (a.attrelid, a.attnum) = (c.conrelid, k.child)
              JOIN pg_attribute r ON (r.attrelid, r.attnum) = (c.confrelid, k.parent)
            WHERE c.contype = 'f' AND c.conparentid = 0 AND ARRAY[t.child, t.parent] && ARRAY[%s]::regclass[]""";
    }

    @Override
    public String constraintsQuery() {
        return """
            SELECT t::text, definition FROM unnest(ARRAY[%s]::regclass[]) t, LATERAL (
              SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = t AND contype IN ('c', 'x')
              UNION SELECT regexp_replace(pg_get_indexdef(indexrelid), '^.* USING \\w+', 'UNIQUE')
              FROM pg_index WHERE indrelid = t AND indisunique) d (definition)""";
    }

    @Override
    public String tableProblemsQuery() {
        // The mask 12 selects triggers on INSERT and DELETE, and the event types 3 and 4 such rules.
        return """
            SELECT c.oid::regclass::text, problem, name FROM pg_class c, LATERAL (
              SELECT 'TRIGGER', tgname::text FROM pg_trigger WHERE NOT tgisinternal AND tgenabled IN ('O', 'A')
                AND tgtype & 12 <> 0 AND tgrelid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid))
              UNION SELECT 'TRIGGER', rulename FROM pg_rewrite WHERE ev_class = c.oid AND ev_type IN ('3', '4')
              UNION SELECT 'ROW_SECURITY', current_user WHERE row_security_active(c.oid)
              UNION SELECT 'STORAGE', 'UNLOGGED' FROM pg_class u WHERE u.relpersistence <> 'p'
                AND u.oid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid))
              UNION SELECT 'STORAGE', 'inheritance' FROM pg_inherits
                WHERE c.relkind = 'r' AND c.oid IN (inhparent, inhrelid)) p (problem, name)
            WHERE c.oid = ANY (ARRAY[%s]::regclass[])""";
    }

    @Override
    public String databaseProblemsQuery() {
        return "SELECT 'fsync is off, so a crash could lose rows that their source has deleted: set fsync = on'"
                + " WHERE current_setting('fsync') = 'off'";
    }

    @Override
    public SequenceCheck.Values futureValues(Transaction transaction, String table, Column column) throws SQLException {
        String sequence = Objects.requireNonNull(column.sequence());
        String sql = "SELECT last_value::numeric + CASE WHEN is_called THEN seqincrement ELSE 0 END,"
                + " CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END, seqincrement"
                + " FROM " + sequence + ", pg_sequence WHERE seqrelid = ?::regclass";
        return transaction.query(sql, SequenceCheck.Values::of, sequence).get(0);
    }

    @Override
    public String readExpression(Column column) {
        return quote(column.name()) + "::text";
    }

    /** Sends one array per column, so that the statement is the same for any number of rows. */
    @Override
    public void insert(Transaction transaction, Table table, List<@Nullable Object[]> rows) throws SQLException {
        List<Column> columns = table.writtenColumns();
        Object[] arrays = new Object[columns.size()];
        StringJoiner values = new StringJoiner(", ", " SELECT ", "");
        for (int i = 0; i < arrays.length; i++) {
            @Nullable String[] array = new String[rows.size()];
            for (int row = 0; row < array.length; row++) {
                array[row] = (String) rows.get(row)[i];
            }
            arrays[i] = array;
            values.add("unnest(?::text[])::" + columns.get(i).type());
        }
        transaction.update(table.insertInto(this) + " OVERRIDING SYSTEM VALUE" + values, arrays);
    }
}
