package dev.clockwise.cli;

import static dev.clockwise.cli.ManualExamples.blocks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Assignment;
import dev.clockwise.HashRing;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.load.NodeLoad;
import dev.clockwise.server.page.LessonJavaExample;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.RingFollower;
import dev.clockwise.topology.TopologySource;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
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

/** Compiles and runs the library guide's examples, except those of the router. */
class LibraryGuideTest {

    private static final String GUIDE = "docs/guides/library.md";

    /** The application's types and variables that the examples refer to. */
    private static final String APPLICATION = """
            import java.util.*;
            import java.util.stream.*;
            record DataSource(String id) {}
            DataSource first = new DataSource("db-1"), second = new DataSource("db-2"), third = new DataSource("db-3");
            var dataSources = IntStream.range(0, 16).mapToObj(i -> new DataSource("db-" + i)).toList();
            var newDataSource = new DataSource("db-16");
            long userId = 42;
            record CacheClient(String id, boolean isHealthy) {
                void get(String key) {}
            }
            var clientsById = Map.of(
                    "cache-1", new CacheClient("cache-1", true), "cache-2", new CacheClient("cache-2", false));
            var discoveredClientsById = Map.of("cache-1", clientsById.get("cache-1"));
            var largeClient = new CacheClient("cache-4", true);
            """;

    /** A table of 5,000 users in each shard's index by position. It needs the ring {@code shards}. */
    private static final String USERS = """
            class Users {
                final Map<String, TreeMap<Long, Long>> rows = new TreeMap<>();

                TreeMap<Long, Long> in(DataSource shard) {
                    return rows.computeIfAbsent(shard.id(), id -> new TreeMap<>());
                }

                void copyRows(DataSource source, DataSource target, long from, long to) {
                    in(target).putAll(in(source).subMap(from, true, to, true));
                }

                void deleteRows(DataSource source, long from, long to) {
                    in(source).subMap(from, true, to, true).clear();
                }

                List<Long> ids(DataSource shard) {
                    return List.copyOf(in(shard).values());
                }

                void copyRow(long id, DataSource source, DataSource target) {
                    in(target).put(shards.position(id), in(source).get(shards.position(id)));
                }

                void deleteRow(long id, DataSource shard) {
                    in(shard).remove(shards.position(id));
                }
            }
            Users users = new Users();
            LongStream.range(0, 5000).forEach(id -> users.in(shards.locate(id)).put(shards.position(id), id));
            """;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void readmeExampleLocatesTheOwnerAndAddsAShard() throws Exception {
        String java = blocks("README.md", "java").get(0);
        assertThat(java + "\n").endsWith(LessonJavaExample.SOURCE);
        assertThat(run(java, "shard.id(), shards.members().keySet()"))
                .containsExactly(slotsOwner("42"), Set.of("db-1", "db-2", "db-3"));
    }

    @Test
    void longAndUuidKeysAgreeWithTheOwnerCommand() {
        HashRing<String> ring = HashRing.slots(Map.of("db-1", "db-1", "db-2", "db-2"));
        for (long id = 42; id < 50; id++) {
            UUID uuid = new UUID(-id, id);
            assertThat(ring.locate(id)).isEqualTo(slotsOwner(Long.toString(id)));
            assertThat(ring.locate(uuid)).isEqualTo(slotsOwner(uuid.toString()));
        }
    }

    private static String slotsOwner(String key) {
        return CommandRun.of("owner", "--nodes", "db-1,db-2", "--placement", "slots", key)
                .text()
                .strip()
                .substring(key.length() + 1);
    }

    @Test
    void reshardingExampleLeavesEachRowAtItsOwnerOnly() throws Exception {
        checkEachRowIsAtItsOwnerOnly(
                example("shards.locate") + USERS + example("movedRanges"), Set.of("db-1", "db-2", "db-3"));
    }

    @Test
    void scanExampleLeavesEachRowAtItsOwnerOnlyWhenANumberedShardJoinsOrLeaves() throws Exception {
        String numbered = """
                import dev.clockwise.HashRing;
                import dev.clockwise.RingChange;
                HashRing<DataSource> shards = HashRing.numbered("db-", dataSources.subList(0, 3));
                """ + USERS;
        String scan = example("membersBefore");
        checkEachRowIsAtItsOwnerOnly(numbered + scan, Set.of("db-0", "db-1", "db-2", "db-3"));
        checkEachRowIsAtItsOwnerOnly(
                numbered + scan.replace("previewPut(\"db-3\", third)", "previewRemove(\"db-2\")"),
                Set.of("db-0", "db-1"));
    }

    private void checkEachRowIsAtItsOwnerOnly(String java, Set<String> shardsWithRows) throws Exception {
        Object[] values = run(java, """
                users.rows.keySet().stream().filter(id -> !users.rows.get(id).isEmpty()).collect(Collectors.toSet()),
                users.rows.values().stream().mapToInt(Map::size).sum(),
                LongStream.range(0, 5000).allMatch(id -> users.in(shards.locate(id)).containsKey(shards.position(id)))
                """);
        assertThat(values).containsExactly(shardsWithRows, 5000, true);
    }

    @Test
    void aRestoredRingHasTheSavedRuleAndWeights() throws Exception {
        String weighted = """
                import dev.clockwise.Node;
                shards.put(Node.of("db-3").withWeight("2.5").withZone("east"), third);
                var dataSourcesById = shards.members();
                """;
        Object[] values =
                run(example("shards.locate") + weighted + example("TopologyDocument.write"), "shards, restored");
        HashRing<?> shards = (HashRing<?>) values[0];
        HashRing<?> restored = (HashRing<?>) values[1];
        assertThat(restored.placement().topology()).isEqualTo(shards.placement().topology());
        assertThat(restored.members()).isEqualTo(shards.members());
    }

    @Test
    void followerExampleKeepsOneConnectionPerServer() throws Exception {
        Path topology = folder.resolve("topology.yaml");
        int latePort = FreePorts.take();
        try (RedisServer first = RedisServer.start()) {
            writeTopology(topology, 1, first.port());
            String java = example("source.follow").replace("topology.yaml", topology.toString());
            Object[] values = run(java, "lettuce, source, follower, isBehind");
            try (TopologySource source = (TopologySource) values[1];
                    RingFollower<?> follower = (RingFollower<?>) values[2]) {
                assertThat(first.call("GET user:42")).isEqualTo(TestClient.bulk("Ada"));
                assertThat(values[3]).isEqualTo(false);
                Object connection = follower.ring().locate("key");

                writeTopology(topology, 2, first.port(), latePort);
                await().until(() ->
                        follower.problem().isPresent() && source.current().version() == 2);
                assertThat(follower.isBehind()).isTrue();
                try (RedisServer late = RedisServer.start(latePort)) {
                    await().until(() -> !follower.isBehind());
                    assertThat(follower.ring().members()).hasSize(2);
                    assertThat(follower.ring().members().get("n" + first.port()))
                            .isSameAs(connection);
                    assertThat(late.call("INFO clients"))
                            .as("the follower and this call")
                            .contains("connected_clients:2\r");
                }
            } finally {
                ((RedisClient) values[0]).shutdown();
            }
        }
    }

    private static void writeTopology(Path file, int epoch, int... ports) throws IOException {
        String nodes = IntStream.of(ports)
                .mapToObj(port -> "{ id: n%d, address: 'redis://127.0.0.1:%d' }".formatted(port, port))
                .collect(Collectors.joining(", "));
        Files.writeString(file, "clockwise: 1\nepoch: " + epoch + "\nnodes: [" + nodes + "]\n");
    }

    @Test
    void localCopyExampleStartsWithoutItsStore() throws Exception {
        Path topology = folder.resolve("topology.yaml");
        writeTopology(topology, 7, 6379);
        String java = example("localCopyIn")
                .replace("etcd://10.0.0.9:2379/caches", topology.toString())
                .replace("/var/lib/app", folder.resolve("state").toString());
        ((TopologySource) run(java, "source")[0]).close();
        Files.delete(topology);
        try (TopologySource source = (TopologySource) run(java, "source")[0]) {
            assertThat(source.current().version()).isEqualTo(7);
        }
    }

    @Test
    void saltExampleFillsEveryTableAndAgreesWithTheOwnerCommand() throws Exception {
        Object[] values = run(example("growth") + example("withSalt"), "databases, tables");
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
        assertThat(HashRing.slots(Map.of("cache-1", 1, "cache-2", 2)).locate("user:42"))
                .isEqualTo(2);
        assertThat(run(
                        example("locateFirst") + example("largeClient"),
                        "cache.get().id(), replicas.size(), removed.id(), caches.toString()"))
                .containsExactly("cache-1", 2, "cache-1", "HashRing[cache-4=2@east]");
    }

    @Test
    void boundedLoadExampleReleasesItsLease() throws Exception {
        assertThat(run(example("locateFirst") + example("BoundedRing"), "balancer.loads()"))
                .containsExactly(List.of(new NodeLoad(Node.of("cache-1"), 0, 10)));
    }

    @Test
    void partitionExampleGivesTheDocumentedResults() throws Exception {
        String java = example("Partitions.assign") + example("Assignment.assign(");
        Object[] values = run(java, "mine, toStop, toStart, gained, after, restored, weighted");
        assertThat(java)
                .containsSubsequence("// " + values[0], "// " + values[1], "// " + values[2], "// " + values[3]);
        assertThat(values[5]).isEqualTo(values[4]);
        assertThat(((Assignment) values[6]).ownedBy("worker-1")).hasSize(3);
    }

    @Test
    void itemExampleGivesTheDocumentedResults() throws Exception {
        String java = example("assignItems");
        Object[] values = run(java, "inEast, taken");
        assertThat(java).containsSubsequence("// " + values[0], "// " + values[1]);
    }

    @Test
    void placementExampleGivesTheDocumentedResults() throws Exception {
        Object[] values = run(example("Placement.ring"), "owner, movement");
        assertThat(example("Placement.ring")).contains("// \"" + values[0] + "\"");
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
        assertThat(statements).hasSize(10);
        assertThat(String.join("\n", blocks(GUIDE, "java"))).contains(statements);
    }

    private static String example(String text) {
        return ManualExamples.javaBlock(GUIDE, text) + "\n";
    }

    private Object[] run(String example, String values) throws Exception {
        return ManualExamples.run(folder, APPLICATION + example, values);
    }
}
