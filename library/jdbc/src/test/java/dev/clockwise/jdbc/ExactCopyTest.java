package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Values arrive unchanged, although the two sessions have different settings. */
@Tag("long")
class ExactCopyTest {

    private static final ShardSchema SCHEMA =
            ShardSchema.byModulo(List.of("a"), TestDatabases.SLOTS).withTable("t", "k");

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @Test
    void postgresTypes() throws Exception {
        databases.create(
                Product.POSTGRESQL,
                2,
                "CREATE TYPE mood AS ENUM ('sad', 'it''s ok'); CREATE TYPE pair AS (n INT, s TEXT)");
        assertCopiedExactly(
                """
                timestamptz CHECK (c0 <> '2000-01-01 00:00+00') = '2024-03-31 02:30:00.123456+02' ; 'infinity' ; '0044-03-15 12:00 BC'
                timestamp = '2024-03-31 02:30:00.000001' ; '294276-12-31'
                timetz = '24:00:00-15:59'
                interval = '-1 year 2 days -00:00:00.000001' ; '1 mon -30 days'
                numeric = 1.500 ; 'NaN' ; 1e-100
                money = 12.34
                float8 = 0.1::float8 + 0.2::float8 ; '-0' ; 'NaN' ; 4.9e-324
                real = 16777217 ; 1.0000001
                json = '{"a": 1,   "a": 1.0}'
                jsonb = '{"a": [1.10, null]}' ; 'null'
                xml = 'a <b/>'
                text[] = '{"a,b",NULL,"NULL",""}' ; '[2:3][0:0]={{a},{b}}' ; '{}'
                mood = 'it''s ok'
                pair = '(1,"")' ; '(,)'
                bytea = '\\x00ff5c27' ; ''
                text = '' ; 'NULL' ; E'\\\\ " '' ? \\n \\U0001F600' ; repeat(md5('large'), 100000)
                char(5) = 'a '
                bit(3) = '101'
                boolean = true
                inet = '192.0.2.1' ; '192.0.2.1/24'
                int4range = '[1,5)' ; 'empty'
                tsvector = 'a:1 b:2A'
                point = '(0.1,1e300)'
                uuid = 'F47AC10B-58CC-4372-A567-0E02B2C3D479'
                bigint GENERATED ALWAYS AS (k * 2) STORED""",
                "SET TimeZone = 'Asia/Kathmandu'; SET IntervalStyle = sql_standard; SET extra_float_digits = -5; SET bytea_output = escape",
                column -> "md5(ROW(" + column + ")::text)",
                Product.POSTGRESQL);
    }

    @Test
    void mariaDbTypes() throws Exception {
        databases.create(Product.MARIADB, 2);
        assertCopiedExactly(
                """
                timestamp(6) NULL = '2024-10-27 00:30:00.123456' ; '0000-00-00'
                datetime(6) = '2024-03-31 02:30:00.000001' ; '0000-00-00' ; '2024-00-15'
                time(6) = '-838:59:59.999999'
                year = 0 ; 2155
                decimal(65, 30) = 1.5 ; -99999999999999999999999999999999999.000000000000000000000000000001
                double = 0.1e0 + 0.2e0 ; 4.9e-324 ; 1.7976931348623157e308
                float = 16777217 ; 1.0000001 ; 3.4028234e38
                float(7, 3) = 1234.567
                bigint unsigned = 18446744073709551615
                tinyint(1) = 7
                bit(64) = b'1000000000000000000000000000000000000000000000000000000000110001' ; 0
                json = '{"a": 1,   "a": 1.0}'
                enum('2', '1', '') = '1' ; ''
                set('a', 'b') = 'b,a' ; ''
                varchar(20) = '' ; 'a ' ; _utf8mb4 x'F09F9880' ; '\\\\ '' ?'
                varchar(5) CHARSET latin1 = x'81E9'
                varchar(5) CHARSET cp932 = x'ED40'
                char(5) CHARSET utf16 = 'a'
                binary(4) = x'00ff'
                longblob = x'00ff5c27' ; '' ; REPEAT(x'00ff', 1500000)
                uuid = 'F47AC10B-58CC-4372-A567-0E02B2C3D479'
                inet6 = '2001:db8::1:2:3'
                point = POINT(0.1, 1e300)
                int INVISIBLE = 5
                bigint AS (k * 2) VIRTUAL""",
                "SET time_zone = '+05:45', sql_mode = 'TRADITIONAL,ANSI_QUOTES,NO_BACKSLASH_ESCAPES,EMPTY_STRING_IS_NULL,PAD_CHAR_TO_FULL_LENGTH'",
                column -> "MD5(CONCAT_WS(',', HEX(CONCAT(" + column + ")), " + column + " IS NULL))",
                Product.MARIADB);
    }

    /**
     * Moves a table with one column per line, and compares it by an expression that the mover does not use.
     *
     * @param columns lines of a type, an equals sign, and values that are separated by semicolons
     */
    private void assertCopiedExactly(
            String columns, String targetSettings, Function<String, String> observe, Product product) throws Exception {
        StringJoiner definition = new StringJoiner(", ", "CREATE TABLE t (k INT PRIMARY KEY, ", ")");
        StringJoiner query = new StringJoiner(", ", "SELECT k, ", " FROM t ORDER BY k");
        List<String> inserts = new ArrayList<>();
        List<String> lines = columns.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String[] parts = lines.get(i).split(" = ", 2);
            definition.add("c" + i + " " + parts[0]);
            query.add(
                    parts[0].startsWith("float") && product == Product.MARIADB
                            ? "c" + i + " * 1e0"
                            : observe.apply("c" + i));
            for (String value : parts.length == 1 ? new String[0] : parts[1].split(" ; ", -1)) {
                inserts.add("INSERT INTO t (k, c" + i + ") VALUES (" + inserts.size() + ", " + value + ")");
            }
        }
        databases.execute("a", definition.toString());
        databases.execute("b", definition.toString());
        databases.execute("a", inserts.toArray(String[]::new));
        databases.adoptFirst(SCHEMA);
        List<String> original = databases.query("a", query.toString());
        DataSource target =
                databases.pool(databases.get("b").getJdbcUrl(), pool -> pool.setConnectionInitSql(targetSettings));

        Shards shards = Shards.open(Map.of("a", databases.get("a"), "b", target));
        shards.reshard(Map.of("b", 1)).run();
        assertThat(databases.query("b", query.toString()))
                .hasSameSizeAs(inserts)
                .isEqualTo(original);
        shards.reshard(Map.of("a", 1)).run();
        assertThat(databases.query("a", query.toString())).isEqualTo(original);
    }

    @Test
    void mariaDbEnumKeepsItsErrorValue() throws Exception {
        databases.create(Product.MARIADB, 2, "CREATE TABLE t (k INT PRIMARY KEY, size ENUM('', 'large'))");
        databases.execute(
                "a", "INSERT IGNORE INTO t VALUES (1, 'no such label')"); // stores index 0, which also reads as ''
        Shards shards = databases.adoptFirst(SCHEMA);

        shards.reshard(Map.of("b", 1)).run();

        assertThat(databases.query("b", "SELECT size + 0 FROM t")).containsExactly("0");
    }

    @Test
    void mariaDbColumnThatTheTargetWouldGenerateDifferentlyStopsTheMove() throws Exception {
        databases.create(
                Product.MARIADB, 2, "CREATE TABLE t (k INT PRIMARY KEY, at TIMESTAMP, day DATE AS (DATE(at)) STORED)");
        Shards shards = databases.adoptFirst(SCHEMA);
        databases.execute(
                "a", "SET STATEMENT time_zone = '-08:00' FOR INSERT INTO t (k, at) VALUES (1, '2024-03-01 20:00')");

        assertThatThrownBy(shards.reshard(Map.of("b", 1))::run).hasMessageStartingWith("the copy of t at b differs");
        assertThat(databases.query("a", "SELECT day FROM t")).containsExactly("2024-03-01");
    }

    @OnServers
    void copyThatDiffersIsNotCommitted(Product product) throws Exception {
        databases.start(product, 2, 1);
        Interceptor mover = new Interceptor();
        mover.after("b", "INSERT INTO users")
                .on("b", "SELECT", () -> TestDatabases.update(mover.connection("b"), "UPDATE users SET visits = 1"));

        assertThatThrownBy(mover.open(databases.sources()).reshard(Map.of("b", 1))::run)
                .isInstanceOf(ShardingException.class)
                .hasMessageStartingWith("the copy of users at b differs from the rows at a");

        assertThat(databases.query("a", "SELECT visits FROM users")).containsExactly("0");
        assertThat(databases.count("b", "users")).isZero();
    }

    @Test
    void postgresPartitionsDeferrableCyclesQuotedNamesAndColumnOrder() throws Exception {
        String table = "\"Odd \"\"table\"\"; ? --\"";
        databases.create(Product.POSTGRESQL, 2);
        for (String id : List.of("a", "b")) {
            String columns = id.equals("a") ? "\"Key ?\" INT, id INT, up INT" : "up INT, id INT, \"Key ?\" INT";
            databases.execute(
                    id,
                    "CREATE TABLE " + table + " (" + columns + ", PRIMARY KEY (\"Key ?\", id)) PARTITION BY RANGE (id)",
                    "CREATE TABLE low PARTITION OF " + table + " FOR VALUES FROM (0) TO (100)",
                    "CREATE TABLE high PARTITION OF " + table + " DEFAULT",
                    "ALTER TABLE " + table + " ADD FOREIGN KEY (\"Key ?\", up) REFERENCES " + table + " DEFERRABLE");
        }
        databases.execute("a", "INSERT INTO " + table + " SELECT 1, i, i % 6000 + 1 FROM generate_series(1, 6000) i");

        databases
                .adoptFirst(ShardSchema.byHash().withTable(table, "Key ?"))
                .reshard(Map.of("b", 1))
                .withMaxPause(Duration.ofMinutes(1))
                .run();

        assertThat(databases.count("b", table + " WHERE up = id % 6000 + 1")).isEqualTo(6000);
    }
}
