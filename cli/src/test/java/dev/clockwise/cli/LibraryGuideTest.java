package dev.clockwise.cli;

import static dev.clockwise.cli.ManualExamples.blocks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Assignment;
import dev.clockwise.HashRing;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles and runs the library guide's examples for {@code clockwise-core}. */
class LibraryGuideTest {

    private static final String GUIDE = "docs/guides/library.md";

    /** The application's types and variables that the examples refer to. */
    private static final String APPLICATION = """
            import java.util.*;
            record DataSource(String id) {}
            DataSource first = new DataSource("db-1"), second = new DataSource("db-2"), third = new DataSource("db-3");
            var dataSources = java.util.stream.IntStream.range(0, 16).mapToObj(i -> new DataSource("db-" + i)).toList();
            long userId = 42;
            record CacheClient(String id, boolean isHealthy) {}
            var clientsById = Map.of(
                    "cache-1", new CacheClient("cache-1", true), "cache-2", new CacheClient("cache-2", false));
            var discoveredClientsById = Map.of("cache-1", clientsById.get("cache-1"));
            var largeClient = new CacheClient("cache-4", true);
            """;

    private final List<String> examples = blocks(GUIDE, "java");

    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"README.md", GUIDE})
    void shardExampleLocatesTheOwnerAndAddsAShard(String page) throws Exception {
        assertThat(run(blocks(page, "java").get(0), "shard.id(), shards.members().keySet()"))
                .containsExactly(Placement.ring("db-1", "db-2").owner("42").id(), Set.of("db-1", "db-2", "db-3"));
    }

    @Test
    void longAndUuidKeysAgreeWithTheOwnerCommand() {
        HashRing<String> ring = HashRing.of(Map.of("db-1", "db-1", "db-2", "db-2"));
        for (long id = 42; id < 58; id++) {
            UUID uuid = new UUID(-id, id);
            assertThat(CommandRun.of("owner", "--nodes", "db-1,db-2", Long.toString(id), uuid.toString())
                            .text()
                            .lines())
                    .containsExactly(id + "\t" + ring.locate(id), uuid + "\t" + ring.locate(uuid));
        }
    }

    @Test
    void saltExampleFillsEveryTableAndAgreesWithTheOwnerCommand() throws Exception {
        Object[] values = run(examples.get(1) + "\n" + examples.get(2), "databases, tables");
        HashRing<?> databases = (HashRing<?>) values[0];
        HashRing<?> tables = (HashRing<?>) values[1];
        Map<List<Object>, Long> rows = LongStream.range(0, 256_000)
                .boxed()
                .collect(Collectors.groupingBy(
                        id -> List.of(databases.locate(id), tables.locate(id)), Collectors.counting()));
        assertThat(rows.values()).hasSize(256).allMatch(count -> count > 850 && count < 1150);

        String nodes = IntStream.range(0, 16).mapToObj(i -> "orders_" + i).collect(Collectors.joining(","));
        for (long id = 0; id < 8; id++) {
            assertThat(CommandRun.of(
                                    "owner",
                                    "--nodes",
                                    nodes,
                                    "--placement",
                                    "{ type: jumpback, salt: tables }",
                                    Long.toString(id))
                            .lines())
                    .containsExactly(id + "\t" + tables.locate(id));
        }
    }

    @Test
    void cacheExampleSkipsTheUnhealthyOwner() throws Exception {
        assertThat(Placement.ring("cache-1", "cache-2").owner("user:42").id()).isEqualTo("cache-2");
        assertThat(run(
                        examples.get(3) + "\n" + examples.get(4),
                        "cache.get().id(), replicas.size(), removed.id(), caches.toString()"))
                .containsExactly("cache-1", 2, "cache-1", "HashRing[cache-4=2@east]");
    }

    @Test
    void partitionExampleGivesTheDocumentedResults() throws Exception {
        String java = examples.get(5) + "\n" + examples.get(6);
        Object[] values = run(java, "mine, toStop, toStart, gained, after, restored, weighted");
        assertThat(java)
                .containsSubsequence("// " + values[0], "// " + values[1], "// " + values[2], "// " + values[3]);
        assertThat(values[5]).isEqualTo(values[4]);
        assertThat(((Assignment) values[6]).ownedBy("worker-1")).hasSize(3);
    }

    @Test
    void previewExampleGivesTheDocumentedResults() throws Exception {
        Object[] values = run(examples.get(7), "owner, movement");
        assertThat(examples.get(7)).contains("// \"" + values[0] + "\"");
        assertThat(((Movement) values[1]).flows())
                .extracting(flow -> flow.to().id())
                .containsOnly("cache-4");
    }

    @Test
    void javadocOverviewQuotesTheGuide() {
        List<String> statements = ManualExamples.text("library/core/src/main/java/module-info.java")
                .lines()
                .filter(line -> line.startsWith(" * ") && line.endsWith(";"))
                .map(line -> line.substring(" * ".length()))
                .toList();
        assertThat(statements).hasSize(9);
        assertThat(String.join("\n", examples)).contains(statements);
    }

    private Object[] run(String example, String values) throws Exception {
        return ManualExamples.run(folder, APPLICATION + example, values);
    }
}
