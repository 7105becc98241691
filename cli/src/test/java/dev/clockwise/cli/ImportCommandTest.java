package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.testkit.SavedForm;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cpu-bound")
class ImportCommandTest {

    private static final String EXAMPLE = ExampleFiles.path("twemproxy.yml");

    private static final String MEMCACHED_NOTE =
            ":1: note: this is a memcached pool: you can plan and check it, but clockwise up serves only Redis\n";

    @TempDir
    private Path folder = Path.of("");

    private String writeFile(String name, String... lines) throws IOException {
        return Files.writeString(folder.resolve(name), String.join("\n", lines) + "\n")
                .toString();
    }

    @Test
    void printsPoolAndReportsSkippedSettings() {
        CommandRun run = CommandRun.of("import", EXAMPLE, "--pool", "sessions");
        assertThat(run.text()).isEqualTo("""
                        clockwise: 1
                        epoch: 1
                        placement: { dialect: twemproxy-ketama, hashTag: "{}" }
                        replicas: 1
                        nodes:
                          - { id: session-1, address: "10.0.0.1:6379", name: session-1, order: 0 }
                          - { id: session-2, address: "10.0.0.2:6379", name: session-2, order: 1 }
                          - { id: session-3, address: "10.0.0.3:6379", weight: 2, name: session-3, order: 2 }
                        """);
        assertThat(run.err().lines())
                .containsExactly(
                        EXAMPLE + ":7: warning: \"auto_eject_hosts: true\" was ignored: while a server is ejected,"
                                + " twemproxy redistributes its keys to the others; for a cache, see docs/reference/configuration.md#reroute",
                        EXAMPLE + ":11: note: twemproxy refuses FLUSHALL, FLUSHDB and KEYS, but clockwise up"
                                + " runs them: set \"deny: [FLUSHALL, FLUSHDB, KEYS]\" in a server document",
                        EXAMPLE + ":2: note: ignored settings with no known effect on key placement: listen (line"
                                + " 3), redis (line 11), server_failure_limit (line 9), server_retry_timeout (line"
                                + " 8), timeout (line 10)");
        assertThat(run.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"'192.0.2.1:0@16379,,tls-port=6380', 192.0.2.1, true", "2001:db8::9:6380@16380, 2001:db8::9, false"})
    void aRouterReadsAnImportedAddressAsTheSameServer(String printedAddress, String host, boolean tls) {
        String nodes = "$ redis-cli cluster nodes\n" + "5".repeat(40) + " " + printedAddress
                + " master - 0 0 1 connected 0-16383\n";
        CommandRun run = CommandRun.withInput(SavedForm.GZIP_OF_POWERSHELL.encode(nodes), "import", "-");
        assertThat(run.code()).isZero();
        Node master = TopologyDocument.parse(run.text(), "imported").nodes().get(0);
        assertThat(NodeAddress.of(master)).isEqualTo(new NodeAddress(host, 6380, tls, null, null));
    }

    @Test
    void racksProduceAWarning() throws IOException {
        CommandRun run = CommandRun.of(
                "import",
                writeFile(
                        "ring.txt",
                        "Datacenter: north",
                        "Address Rack Status State Load Owns Token",
                        "192.0.2.1 one Up Normal 1 GiB ? -9",
                        "192.0.2.2 one Up Normal 1 GiB ? 4",
                        "192.0.2.3 two Up Normal 1 GiB ? 7"));
        assertThat(run.err()).contains(":3: warning: the racks one, two were imported as zones");
        assertThat(run.code()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void tenThousandServersOfKetamaAreImported() throws IOException {
        String servers = IntStream.range(0, 10_000)
                .mapToObj(i -> "  - cache-" + i + ".test:6379:1")
                .collect(Collectors.joining("\n"));
        CommandRun run =
                CommandRun.of("import", writeFile("large.yml", "large:", "  redis: true", "  servers:", servers));
        assertThat(run.code()).isZero();
        assertThat(Ownership.of(Placement.of(TopologyDocument.parse(run.text(), "imported")))
                        .nodes())
                .hasSize(10_000);
    }

    @Test
    void warnsIfHashCoversOnlyPartOfTheRing() {
        CommandRun run = CommandRun.of("import", EXAMPLE, "--pool", "pages");
        assertThat(run.err())
                .contains(EXAMPLE + ":19: warning: the key hash has 32,768 values on a ring of 2^32 positions, so"
                        + " \"10.0.1.3:11211\" gets 100.0 % of all keys, not 33.3 %, which leaves none for 2 of 3"
                        + " servers (exact): choose a hash as wide as the ring\n");
        assertThat(run.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    p: { hash: crc32, servers: ["a:1:99", "b:1:1"] } | "a:1" gets 100.0 % of all keys, not 99.0 %, which leaves none for 1 of 2 servers (exact)
                    p: { hash: crc32, servers: ["a:1:5", "b:1:1"] } | "a:1" gets 100.0 % of all keys, not 83.3 %, which leaves none for 1 of 2 servers (exact)
                    """)
    void warnsIfOneServerOwnsAllKeys(String configuration, String figure) {
        CommandRun run = CommandRun.withInput(
                configuration.getBytes(StandardCharsets.UTF_8), "import", "-", "--format", "twemproxy");
        assertThat(run.code()).as(run.err()).isEqualTo(1);
        assertThat(run.err())
                .contains(": warning: the key hash has 32,768 values on a ring of 2^32 positions, so " + figure);
    }

    @Test
    void warnsIfNoServerOwnsKeys() throws IOException {
        for (String configuration : List.of(
                "upstream e { hash $k consistent; server a:1 down; server b:1 down; }",
                "backend e\n balance uri\n server a 10.0.0.1:80 backup\n server b 10.0.0.1:80 disabled")) {
            CommandRun run = CommandRun.of("import", writeFile("t.cfg", configuration));
            assertThat(run.code()).as(run.err()).isEqualTo(1);
            assertThat(run.err())
                    .contains(":1: warning: all servers of the pool are imported with weight 0, so no key"
                            + " has an owner");
        }
    }

    /** The file must still be detected as an nginx configuration, so that the error is specific. */
    @Test
    void upstreamWithoutNameIsReported() throws IOException {
        for (String head : List.of("upstream { hash $key consistent;", "upstream{ hash $key consistent;")) {
            String file = writeFile("up.conf", head, "  server 10.0.0.1:11211;", "}");
            CommandRun run = CommandRun.of("import", file);
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err())
                    .isEqualTo(
                            "clockwise import: " + file
                                    + ":1:1: \"upstream\" must have exactly one name (had 0), as in \"upstream backend { … }\"\n");
        }
    }

    @Test
    void singleUnassignedSlotIsReportedInSingular() throws IOException {
        String id = "a".repeat(40);
        String file = writeFile("nodes.txt", id + " 127.0.0.1:1@2 myself,master - 0 0 1 connected 0-16382");
        assertThat(CommandRun.of("import", file).err())
                .isEqualTo(file + ":1: warning: 1 of 16,384 slots is served by no master (slot 16383): the"
                        + " topology assigns it by rendezvous hashing\n");
    }

    @Test
    void smallRingsOfEnvoyAreRead() {
        CommandRun run = CommandRun.of("import", configuration("envoy-words.yaml"), "--pool", "small");
        assertThat(run.text()).contains("{ dialect: envoy-ring-hash, minimumRingSize: 10, maximumRingSize: 20 }");
        CommandRun allPoolsRun = CommandRun.of(
                "import",
                configuration("envoy-words.yaml"),
                "--all",
                "--out",
                folder.resolve("all").toString());
        assertThat(allPoolsRun.code()).as(allPoolsRun.err()).isEqualTo(1);
        assertThat(folder.resolve("all/small.yaml")).exists();
    }

    private static String configuration(String name) {
        return Path.of("../library/imports/src/test/resources/imports", name).toString();
    }

    @Test
    void poolWithoutWarningsIsWrittenAndExitsWith0() throws IOException {
        String file = writeFile("t.yml", "a:", "  servers:", "    - 10.0.0.1:11211:1", "    - 10.0.0.2:11211:3");
        Path out = folder.resolve("a.yaml");
        CommandRun run = CommandRun.of("import", file, "--out", out.toString());
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err()).isEqualTo("wrote the topology of pool a to " + out + "\n" + file + MEMCACHED_NOTE);
        assertThat(run.text()).isEmpty();
        Placement placement = Placement.of(TopologyDocument.read(out));
        Node owner = placement.owner("user:42");
        assertThat(CommandRun.of("owner", "-t", out.toString(), "user:42").text())
                .isEqualTo("user:42\t" + owner.id() + "\n");
    }

    @Test
    void everyPoolIsWrittenToAFolder() throws IOException {
        Path out = folder.resolve("pools");
        CommandRun run = CommandRun.of("import", EXAMPLE, "--all", "--out", out.toString());
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("wrote the topology of pool pages to " + out.resolve("pages.yaml"));
        try (Stream<Path> files = Files.list(out)) {
            assertThat(files).containsExactlyInAnyOrder(out.resolve("sessions.yaml"), out.resolve("pages.yaml"));
        }
        assertThat(TopologyDocument.read(out.resolve("pages.yaml")).nodes()).hasSize(3);
    }

    @Test
    void namesOfPoolsBecomeNamesOfFiles() throws IOException {
        String file =
                writeFile("t.yml", "../a b:", "  servers:", "    - a:11211:1", ".c:", "  servers:", "    - a:11211:1");
        CommandRun run = CommandRun.of(
                "import", file, "--all", "--out", folder.resolve("o").toString());
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(folder.resolve("o/_._a_b.yaml")).exists();
        assertThat(folder.resolve("o/_c.yaml")).exists();
        String fileWithCollidingNames =
                writeFile("u.yml", "a b:", "  servers:", "    - a:11211:1", "A_b:", "  servers:", "    - a:11211:1");
        assertThat(CommandRun.of(
                                "import",
                                fileWithCollidingNames,
                                "--all",
                                "--out",
                                folder.resolve("p").toString())
                        .err())
                .isEqualTo("clockwise import: " + fileWithCollidingNames
                        + " has pools that would get the same file name: import each with --pool NAME --out FILE;"
                        + " nothing was written\n");
        assertThat(folder.resolve("p")).doesNotExist();
    }

    @Test
    void poolsWithoutTopologyAreLeftOutAndNamed() throws IOException {
        String file = writeFile(
                "t.yml",
                "a:",
                "  servers:",
                "    - a:11211:1",
                "b:",
                "  distribution: random",
                "  servers:",
                "    - a:11211:1");
        CommandRun run = CommandRun.of("import", file);
        assertThat(run.code()).isZero();
        assertThat(run.text()).contains("twemproxy-ketama");
        assertThat(run.err())
                .isEqualTo(
                        file + ":4: note: pool b was skipped: \"distribution: random\" picks a random server for each"
                                + " request, so keys have no fixed owner\n" + file + MEMCACHED_NOTE);
        CommandRun randomPoolRun = CommandRun.of("import", file, "--pool", "b");
        assertThat(randomPoolRun.code()).isEqualTo(2);
        assertThat(randomPoolRun.err())
                .isEqualTo("clockwise import: " + file
                        + ":5:17: cannot import pool \"b\": \"distribution: random\" picks a random server for"
                        + " each request, so keys have no fixed owner\n");
        assertThat(randomPoolRun.text()).isEmpty();
    }

    @Test
    void standardInputIsRead() {
        String nodes = "07c37dfeb235213a872192d90877d0cd55635b91 127.0.0.1:7000@17000 myself,master - 0 0 1 connected"
                + " 0-16383\n";
        CommandRun run = CommandRun.withInput(nodes.getBytes(StandardCharsets.UTF_8), "import", "-");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.text())
                .contains("placement: { dialect: redis-cluster }")
                .contains("address: \"127.0.0.1:7000\", slots: \"0-16383\"");
    }

    @Test
    void theFormatCanBeNamed() throws IOException {
        String file = writeFile("t.txt", "# nothing but a comment", "10.0.0.1:6379");
        assertThat(CommandRun.of("import", file, "--format", "haproxy").err())
                .isEqualTo("clockwise import: " + file
                        + ":2:1: an HAProxy configuration must start with a section such as backend (was"
                        + " \"10.0.0.1:6379\")\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    import F                          | F has 2 pools (sessions, pages): select one with --pool NAME, or import all with --all --out DIR
                    import F --pool x                 | F: has no pool "x" (available pools: sessions, pages)
                    import F --all                    | --all writes one file per pool: specify a directory with --out DIR
                    import F --all --pool pages       | --all and --pool are mutually exclusive
                    import F --format yaml            | --format must be one of redis-nodes, cassandra-ring, nginx, haproxy, mcrouter, envoy, twemproxy (was "yaml")
                    import F --pool pages --out F     | --out would overwrite the input file F: specify a different file; nothing was written
                    import missing                    | missing: cannot be read: no such file: check the path
                    """)
    void invalidInputPrintsOneLineAndExitsWith2(String arguments, String expected) {
        CommandRun run = CommandRun.of(arguments.replace("F", EXAMPLE).split(" +", -1));
        assertThat(run.err()).isEqualTo("clockwise import: " + expected.replace("F", EXAMPLE) + "\n");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.text()).isEmpty();
    }

    @Test
    void emptyFileNameIsNotTreatedAsDirectory() {
        assertThat(CommandRun.of("import", "").err())
                .isEqualTo("clockwise import: the file name: must not be empty: specify a file\n");
        assertThat(CommandRun.of("owner", "-t", "", "key").err())
                .isEqualTo("clockwise owner: the file name: must not be empty: specify a file\n");
    }

    @Test
    void nothingIsWrittenOnARefusal() throws IOException {
        Path out = Files.writeString(folder.resolve("out.yaml"), "as it was");
        String garbage = writeFile("t.yml", "\u0001".repeat(1 << 20));
        for (String[] invalidArguments : new String[][] {
            {garbage}, {EXAMPLE}, {garbage, "--format", "nginx"}, {folder.toString()},
        }) {
            String[] arguments = Stream.concat(
                            Stream.of("import", "--out", out.toString()), Stream.of(invalidArguments))
                    .toArray(String[]::new);
            CommandRun run = CommandRun.of(arguments);
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err().lines()).hasSize(1);
            assertThat(out).hasContent("as it was");
        }
        assertThat(CommandRun.of("import", garbage).err())
                .isEqualTo(
                        "clockwise import: " + garbage
                                + ":1:1: a document must be plain text, but contains the character U+0001: remove it, or write it as \\u0001 in double quotes\n");
        String text = writeFile("u.yml", "hello");
        assertThat(CommandRun.of("import", text).err())
                .startsWith(
                        "clockwise import: " + text
                                + ": unrecognized configuration format: set --format if the file is one of these: the output of Redis");
    }

    @Test
    void warnsAboutPasswordWithoutPrintingIt() throws IOException {
        CommandRun run = CommandRun.of(
                "import",
                writeFile("t.yml", "a:", "  redis: true", "  redis_auth: s3cret", "  servers:", "    - a:6379:1"));
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains(":3: warning: redis_auth", "redis://:PASSWORD@HOST:PORT", "users");
        assertThat(run.err() + run.text()).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "0, 0"})
    void warnsOnlyAboutNonZeroDatabase(int database, int code) throws IOException {
        CommandRun run = CommandRun.of(
                "import",
                writeFile("t.yml", "a:", "  servers:", "    - a:6379:1", "  redis: true", "  redis_db: " + database));
        assertThat(run.code()).isEqualTo(code);
        assertThat(run.err().contains(":5: warning: \"redis_db: 3\"")).isEqualTo(code == 1);
    }
}
