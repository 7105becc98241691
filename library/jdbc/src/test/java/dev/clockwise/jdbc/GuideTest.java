package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java examples of the guide and the README on H2. */
@Tag("long")
class GuideTest {

    private static final Path ROOT = Path.of("../..");
    private static final String GUIDE = "docs/guides/resharding-a-database.md";

    private static final String CLASS = """
        import dev.clockwise.jdbc.*; import java.sql.*; import java.util.*; import javax.sql.DataSource;
        public class Example {
            static long orderId = 1000;
            static int placeOrder(Connection connection, long userId) throws SQLException {
                return connection.createStatement().executeUpdate("INSERT INTO orders VALUES (" + ++orderId + ", " + userId + ", '')");
            }
            public static Object run(DataSource first, DataSource second, DataSource third, long userId) throws SQLException {
                Object guideCounts;
                EXAMPLES
                return guideCounts;
            }
        }""";

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @Test
    void examplesAdoptServeAndReshard(@TempDir Path folder) throws Exception {
        databases.create(Product.H2, 3, TestDatabases.TABLES).prepare(TestDatabases.SCHEMA);
        databases.fill("a", LongStream.rangeClosed(1, 100));
        String guide =
                javaBlocks(GUIDE).filter(block -> !block.contains("@Bean")).collect(Collectors.joining());
        String readme = javaBlocks("README.md")
                .filter(block -> block.contains("Shards.open"))
                .findAny()
                .orElseThrow();
        String examples =
                "{" + guide + "guideCounts = counts; shards.reshard(Map.of(\"db-1\", 1)).run(); } {" + readme + "}";
        Path source = Files.writeString(
                folder.resolve("Example.java"),
                CLASS.replace("EXAMPLES", examples.replace("import dev.clockwise.jdbc.*;", "")));

        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                source.toString()))
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            Object counts = loader.loadClass("Example")
                    .getMethod("run", DataSource.class, DataSource.class, DataSource.class, long.class)
                    .invoke(null, databases.get("a"), databases.get("b"), databases.get("c"), 42L);
            assertThat(counts).isEqualTo(List.of(101L));
        }
        assertThat(databases.queryAll("SELECT id FROM orders")).hasSize(102);
        assertThat(databases.count("c", "orders")).isPositive();
    }

    @Test
    void springConfigurationIsThatOfTheTestedApplication() throws IOException {
        String application = Files.readString(
                ROOT.resolve("testing/consumers/jpa-application/src/main/java/com/example/ShardConfiguration.java"));

        assertThat(javaBlocks(GUIDE).filter(block -> block.contains("@Bean")))
                .singleElement()
                .matches(application::contains);
    }

    private static Stream<String> javaBlocks(String page) throws IOException {
        return Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(ROOT.resolve(page)))
                .results()
                .map(block -> block.group(1));
    }
}
