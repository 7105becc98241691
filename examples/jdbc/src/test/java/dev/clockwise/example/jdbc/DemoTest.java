package dev.clockwise.example.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.testkit.SqlServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DemoTest {

    @Test
    void growsAndShrinksOnH2() throws Exception {
        checkGrowsAndShrinks(h2Urls());
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void growsAndShrinksOnARealServerAndRefusesASecondRun(SqlServer.Kind kind) throws Exception {
        try (SqlServer server = SqlServer.start(kind)) {
            List<String> urls = Stream.generate(server::createDatabase).limit(4).toList();
            checkGrowsAndShrinks(urls);

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> run(urls))
                    .withMessageStartingWith("db-1 already has the table");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"users", "orders", "clockwise_shard"})
    void changesNoDatabaseIfTheLastHasOneOfItsTables(String table) throws Exception {
        List<String> urls = h2Urls();
        execute(urls.get(3), "CREATE TABLE " + table + " AS SELECT 1 AS id");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> run(urls))
                .withMessage("db-4 already has the table " + table + ": use empty databases; nothing was changed");

        assertThat(count(urls.get(3), table)).isOne();
        for (String url : urls.subList(0, 3)) {
            assertThat(count(url, "information_schema.tables WHERE table_schema = 'PUBLIC'"))
                    .isZero();
        }
    }

    @Test
    void refusesTooFewOrRepeatedUrls() {
        List<String> urls = h2Urls();
        for (List<String> wrong : List.of(urls.subList(0, 3), Collections.nCopies(4, urls.get(0)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> run(wrong))
                    .withMessageContaining("four different JDBC URLs");
        }
    }

    /** The demo itself compares the rows with the acknowledged writes. */
    private static void checkGrowsAndShrinks(List<String> urls) throws Exception {
        String resharding = "preview [1-9].*moved +[1-9].*served +[1-9].*match the acknowledged writes";
        assertThat(run(urls)).containsPattern("(?s)Add db-4.*" + resharding + ".*Remove db-2.*" + resharding);
        assertThat(count(urls.get(1), "users")).isZero();
        assertThat(count(urls.get(3), "users")).isPositive();
    }

    private static String run(List<String> urls) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Demo.run(urls, new PrintStream(output, true, UTF_8));
        return output.toString(UTF_8);
    }

    /** Returns four new databases that outlive their connections. */
    private static List<String> h2Urls() {
        return Stream.generate(() -> "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1")
                .limit(4)
                .toList();
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long count(String url, String table) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
            result.next();
            return result.getLong(1);
        }
    }
}
