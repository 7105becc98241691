package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.testkit.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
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
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A MONITOR log is read as the keys of its commands, and lists in other formats get a warning. */
@Tag("cpu-bound")
class KeyFileFormatsTest {

    private static final String OWNER = "owner --nodes a,b,c";
    private static final String CHECK = "check --nodes a,b,c --json --keys -";
    private static final String BALANCE = "balance --nodes a,b,c --json --keys -";
    private static final String MONITOR_PREFIX = "1798688312.148119 [0 127.0.0.1:50412] ";

    /** Recorded with {@code redis-cli monitor} from Redis 7.0.15. */
    private static final String LOG = """
            OK
            1798688420.795765 [0 127.0.0.1:39088] "GET" "caf\\xc3\\xa9"
            1798688420.805154 [0 unix:redis.sock] "mset" "a" "1" "b \\"c\\\\d" "2"
            1798688420.813887 [0 [::1]:51036] "MGET" "a" "b] \\""
            1798688420.822564 [0 127.0.0.1:39092] "PING"
            1798688420.831610 [0 127.0.0.1:39098] "eval" "return redis.call('get',KEYS[1])" "1" "lock"
            1798688420.831701 [0 lua] "get" "lock"
            1798688420.841457 [2 127.0.0.1:39114] "SELECT" "2"
            1798688420.841709 [2 127.0.0.1:39114] "ZUNIONSTORE" "out" "2" "z1" "z2"
            1798688420.850773 [0 127.0.0.1:39128] "XREAD" "COUNT" "1" "STREAMS" "s1" "s2" "0" "0"
            1798688420.860125 [0 127.0.0.1:39136] "OBJECT" "ENCODING" "a"
            1798688420.870168 [0 127.0.0.1:39144] "PUBLISH" "news" "x"
            1798688420.879535 [0 127.0.0.1:39154] "SPUBLISH" "news" "x"
            1798688420.888854 [0 127.0.0.1:39162] "WAIT" "0" "0"
            1798688420.898890 [0 127.0.0.1:39170] "CLIENT" "SETNAME" "app"
            1798688420.908016 [0 127.0.0.1:39176] "SCAN" "0"
            1798688420.917206 [0 127.0.0.1:39190] "FLUSHDB"
            1798688420.926941 [0 127.0.0.1:39206] "auth" "(redacted)"
            1798688420.936337 [0 127.0.0.1:39212] "eval" "return 1" "0"
            1798688420.945884 [0 127.0.0.1:39214] "GET" "OK"
            """;

    /** The keys that the commands in {@link #LOG} access, in order. */
    private static final String KEYS = "café\na\nb \"c\\d\na\nb] \"\nlock\nlock\nout\nz1\nz2\ns1\ns2\na\nOK\n";

    private static CommandRun run(String command, String input) {
        return run(command, input.getBytes(UTF_8));
    }

    private static CommandRun run(String command, byte[] input) {
        return CommandRun.withInput(input, command.split(" ", -1));
    }

    private static void assertReadsAs(String command, byte[] log, String keys) {
        CommandRun run = run(command, log);
        assertThat(run.text())
                .as(command)
                .isNotEmpty()
                .isEqualTo(run(command, keys).text());
        assertThat(run.err()).as(command).isEmpty();
    }

    @Test
    void checkFindsTheHotKeyOfAMonitorLogOfSeveralBlocks() {
        String keys = IntStream.range(0, 20_000)
                .mapToObj(i -> i % 5 == 0 ? "user:" + i + "\n" : "popular\n")
                .collect(Collectors.joining());
        String log = "OK\n" + keys.replaceAll(".+", MONITOR_PREFIX + "\"GET\" \"$0\"");
        assertThat(run(CHECK, log).text()).contains("\"hot-key\"", "\"popular\"");
        // The log ends in a truncated timestamp, which must not count as a key.
        assertThat(run(BALANCE, log + "17986").text())
                .isEqualTo(run(BALANCE, keys).text());
    }

    @Test
    void everyVerbRecognizesFormats(@TempDir Path folder) throws IOException {
        Path left = Files.writeString(folder.resolve("left.yaml"), "clockwise: 1\nnodes: [{ id: a }, { id: b }]\n");
        Path right = Files.writeString(
                folder.resolve("right.yaml"), Files.readString(left) + "placement: { type: modulo }\n");
        for (String command : List.of(
                OWNER,
                CHECK,
                BALANCE,
                "plan --nodes a,b --add c --json --keys -",
                "compare --nodes a,b --json --keys -",
                "diff " + left + " " + right + " --json --keys -")) {
            assertReadsAs(command, LOG.getBytes(UTF_8), KEYS);
            assertThat(run(command, "Connecting...\nFound 2 keys\n[\"a\",\"b\"]\n")
                            .err())
                    .contains("several columns or items");
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*WITHOUT_BOM")
    void monitorLogIsReadHoweverItWasSaved(SavedForm form) throws IOException {
        assertReadsAs(OWNER, form.encode(LOG), KEYS);
    }

    @Test
    void filteredConcatenatedAndRespLogsAreRead() {
        assertReadsAs(OWNER, (LOG.substring(3) + "\ufeff" + LOG).getBytes(UTF_8), KEYS + KEYS);
        assertReadsAs(OWNER, LOG.replaceAll(".+", "+$0\r").getBytes(UTF_8), KEYS);
    }

    @Test
    void monitorKeysMayBeEmptyOrContainLineEndings() {
        assertThat(run(OWNER, MONITOR_PREFIX + "\"DEL\" \"\" \"a\\r\\n\\t\\a\\b\" \"key\"")
                        .text())
                .isEqualTo(CommandRun.of("owner", "--nodes", "a,b,c", "", "a\r\n\t\007\b", "key")
                        .text());
    }

    @Test
    void ownersOfBinaryMonitorKeysAreReadBack(@TempDir Path folder) throws IOException {
        Path topology = Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a }, { id: b }]\n");
        CommandRun owner = run("owner -t " + topology, MONITOR_PREFIX + "\"DEL\" \"\\xe9\\xc3\\xa9\" \"a\\x00\"\n");
        assertThat(owner.text()).contains("\\xe9é\t", "a\\x00\t");
        assertThat(run("diff " + topology + " --owners -", owner.out()).text()).contains("Identical", "2 keys");
    }

    @Test
    void commandsWithLongValuesOrManyKeysAreRead() {
        String log = MONITOR_PREFIX + "\"SET\" \"k\" \"" + "a\\x00".repeat(100_000) + "\"\n" + MONITOR_PREFIX
                + "\"MGET\""
                + " \"k\"".repeat(20_000);
        assertReadsAs(BALANCE, log.getBytes(UTF_8), "k\n".repeat(20_001));
    }

    @Test
    void lastLineTruncatedAtAnyByteIsSkippedWithAWarning() {
        String line = MONITOR_PREFIX + "\"GET\" \"a\\xff\\\"b\"";
        String owners = run(OWNER, KEYS).text();
        for (int length = 1; length < line.length(); length++) {
            CommandRun run = run(OWNER, LOG + line.substring(0, length));
            assertThat(run.text()).isEqualTo(owners);
            assertThat(run.err())
                    .contains("skipped 1 line ", "MONITOR", "truncated")
                    .hasLineCount(1);
        }
    }

    @Test
    void messagesOfRedisCliAreSkippedWithAWarning() {
        CommandRun run = run(OWNER, "Warning: Using a password\n" + LOG + "Error: Server closed the connection\n");
        assertThat(run.text()).isEqualTo(run(OWNER, KEYS).text());
        assertThat(run.err()).contains("skipped 2 lines").hasLineCount(1);
    }

    @Test
    void commandsWithUnknownKeyPositionsAreNamed() {
        CommandRun run =
                run(OWNER, LOG + MONITOR_PREFIX + "\"JSON.GET\" \"k\"\n" + MONITOR_PREFIX + "\"BF.ADD\" \"k\" \"1\"\n");
        assertThat(run.text()).isEqualTo(run(OWNER, KEYS).text());
        assertThat(run.err()).contains("skipped 2 commands", "json.get").hasLineCount(1);
    }

    /** Returns a stream that delivers the log's leading OK in a separate read. */
    private static InputStream liveLog() {
        return new SequenceInputStream(
                new ByteArrayInputStream("OK\n".getBytes(UTF_8)),
                new ByteArrayInputStream(LOG.substring(3).getBytes(UTF_8)));
    }

    @Test
    void okThatArrivesAloneIsAKeyOnlyForOwner() {
        assertThat(CommandRun.onScreen(liveLog(), CHECK.split(" ", -1)).text())
                .isEqualTo(run(CHECK, KEYS).text());
        assertThat(CommandRun.onScreen(liveLog(), OWNER.split(" ", -1)).text())
                .isEqualTo(run(OWNER, "OK\n" + KEYS).text());
    }

    @Test
    void theRoutersOwnKeysInAMonitorLogAreSkipped() {
        String reservedKeyCommands = Stream.concat(ReservedKeys.ALL.stream(), Stream.of("clockwise:probe:0"))
                .map(key -> MONITOR_PREFIX + "\"GET\" \"" + key + "\"\n")
                .collect(Collectors.joining());
        assertReadsAs(OWNER, (LOG + reservedKeyCommands).getBytes(UTF_8), KEYS);
    }

    @Test
    void rawReadsEachLineOfAMonitorLogAsAKey() {
        assertThat(run(OWNER + " --raw", LOG).text())
                .hasLineCount((int) LOG.lines().count());
    }

    static Stream<Arguments> otherFormats() {
        return Stream.of(
                Arguments.of("in quotes", " 9) \"a\"\n10) \"b\"\n"),
                Arguments.of("in quotes", "1) \"0\"\n2) 1) \"a\"\n   2) \"b\"\n"),
                Arguments.of("in quotes", "\"a\"\n\"b\"\n"),
                Arguments.of("in quotes", "127.0.0.1:6379> keys *\n1) \"a\"\n"),
                Arguments.of("in quotes", "\"OK\"\n\"" + MONITOR_PREFIX + "\\\"get\\\" \\\"a\\\"\"\n"),
                Arguments.of("in quotes", "node1.log:" + MONITOR_PREFIX + "\"get\" \"a\"\n"),
                Arguments.of("in quotes", "\"a\",\"b\"\n"),
                Arguments.of("title", "# Server\r\nredis_version:7.0.15\r\n"),
                Arguments.of("several columns", "hot key found with counter: 5\tkeyname: \"a\"\n"),
                Arguments.of("several columns", "key,hits\na,1\n"),
                Arguments.of("several columns", "Name;Hits\r\na;1\r\n"),
                Arguments.of("several columns", "database,type,key,size_in_bytes\n0,string,a,56\n"),
                Arguments.of("several columns", "\"a\",1\n\"b\",2\n"),
                Arguments.of("several columns", "Exported keys\n\nkey,hits\na,1\n"),
                Arguments.of("or items", "[\"a\",\"b\"]\n"),
                Arguments.of("or items", "[" + "\"a\",".repeat(5000) + "\"b\"]"),
                Arguments.of("or items", "Connecting...\n[ 'a', 'b' ]\n"),
                Arguments.of("whitespace", "[\r\n  \"a\",\r\n  \"b\"\r\n]\r\n"),
                Arguments.of("whitespace", "{\n  \"keys\": []\n}\n"));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("otherFormats")
    void otherFormatGetsOneWarningThatNamesTheCause(String cause, String content) {
        for (String command : List.of(OWNER, CHECK, BALANCE)) {
            assertThat(run(command, content.getBytes(ISO_8859_1)).err())
                    .startsWith("warning: ")
                    .contains(cause, "--raw")
                    .hasLineCount(1);
        }
        assertThat(run(OWNER + " --placement ring --raw", content.getBytes(ISO_8859_1))
                        .err())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OK",
                "{user:1}:cart",
                "{user}",
                "{\"id\":1}:cart",
                "[::1]:80",
                "[1]",
                "[\"a\"]:b",
                "geo:52.5,13.4",
                "paris,fr",
                "id,5",
                "name",
                "user,id,asc",
                "REDIS0010",
                "*2",
                "#tag",
                "1798688312.148119",
                "1) a",
                "ERR",
                "a > b",
                "GET /index.html"
            })
    void ordinaryKeysGetNoWarning(String key) {
        CommandRun run = run(OWNER + " --placement ring", (key + "\n").repeat(3));
        assertThat(run.err()).isEmpty();
        assertThat(run.lines()).hasSize(3).allMatch(line -> line.startsWith(key + "\t"));
    }
}
