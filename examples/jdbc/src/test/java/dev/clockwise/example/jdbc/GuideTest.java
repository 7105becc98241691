package dev.clockwise.example.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.HashRing;
import dev.clockwise.RingChange;
import dev.clockwise.example.jdbc.demo.Demo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's command and its Java blocks, which are excerpts of this file. */
class GuideTest {

    @AutoClose
    private final Databases databases = Databases.inMemory();

    @Test
    void everyJavaBlockIsAnExcerptOfThisTest() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/clockwise/example/jdbc/GuideTest.java"));
        assertThat(blocks("java"))
                .hasSize(3)
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block));
    }

    @Test
    @Tag("long")
    void demoPrintsTheDocumentedLinesAndLeavesNoFiles(@TempDir Path directory) throws Exception {
        assertThat(Files.readString(Path.of("pom.xml")))
                .contains(blocks("sh").get(0).strip(), "<argument>" + Demo.class.getName() + "</argument>");
        Process demo = ChildJvm.start(Demo.class, directory);
        try {
            String output = new String(demo.getInputStream().readAllBytes(), UTF_8);
            assertThat(demo.waitFor()).as(output).isZero();
            assertThat(withoutCounts(output))
                    .isEqualTo(withoutCounts(blocks("text").get(0)));
        } finally {
            demo.destroyForcibly().waitFor();
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void serviceGrowsARingOfTheDefaultSlots() throws SQLException {
        databases.reset(Databases.THREE);
        Catalog catalog = databases.catalog();
        Map<String, Shard> shards = databases.shards(Databases.FOUR);

        Resharder resharder = new Resharder(catalog, shards, HashRing::slots);
        ShardedTable users = resharder.table();
        users.insert(42, "Ada");

        for (long id = 100; id < 200; id++) {
            users.insert(id, "user");
        }

        resharder.start(Set.of("a", "b", "c", "d"));
        while (resharder.step()) {
            // Sleep here to limit the load.
        }

        assertThat(users.find(42).map(Row::name)).contains("Ada");
        assertThat(databases.storedRows("d")).isNotEmpty().hasSize((int) resharder.rowsMoved());
    }

    @Test
    void scanCopiesTheMovingRowsOfNumberedShards() throws SQLException {
        databases.reset(Databases.THREE);
        HashRing<Shard> ring =
                HashRing.numbered("db-", List.of(databases.shard("a"), databases.shard("b"), databases.shard("c")));
        Shard added = databases.shard("d");
        for (long id = 0; id < 100; id++) {
            ring.locate(id).insert(new Row(id, 0, "user"));
        }

        RingChange<Shard> change = ring.previewPut("db-3", added);
        for (Shard shard : change.membersBefore().values()) {
            for (Row row : allRows(shard)) {
                if (!change.target(row.id()).equals(shard)) {
                    change.target(row.id()).insert(row);
                }
            }
        }
        ring.apply(change); // record the new members durably before you delete anything or resume the writes
        for (Shard shard : change.membersBefore().values()) {
            for (Row row : allRows(shard)) {
                if (!change.target(row.id()).equals(shard)) {
                    shard.delete(row.id());
                }
            }
        }

        assertThat(allRows(added)).isNotEmpty();
        for (Shard shard : ring.members().values()) {
            assertThat(allRows(shard)).allMatch(row -> ring.locate(row.id()).equals(shard));
        }
        for (long id = 0; id < 100; id++) {
            assertThat(ring.locate(id).find(id)).isPresent();
        }
    }

    private static List<Row> allRows(Shard shard) throws SQLException {
        return shard.selectRange(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** Masks the numbers that vary with the traffic. Zeros stay, so that an empty shard and an idle run show. */
    private static List<String> withoutCounts(String output) {
        return output.lines()
                .filter(line -> !line.startsWith("Picked up ")) // the JVM's notice of JAVA_TOOL_OPTIONS
                .map(line -> line.replaceAll(" +[1-9][\\d,.]*", " N"))
                .toList();
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/guides/resharding-a-database.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
