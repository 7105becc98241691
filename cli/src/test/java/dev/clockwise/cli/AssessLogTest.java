package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests the rules of {@code clockwise assess} on MONITOR logs. */
class AssessLogTest {

    /** Three safe prefixes. */
    private static final String SAFE = repeat(10, "GET a:#;GET b:#;GET app:cache:#");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MGET a:1 b:2;DEL a:1 x                              | a: app:cache: b:
            RENAME a:1 a:2                                      | app:cache: b:
            RENAME a:{1} b:{1}                                  | a: app:cache: b:
            RENAME a:{1} b:{1};LPUSH b:7 v                      | app:cache:
            BZPOPMIN a:1 0;XADD b:1 * f v                       | app:cache:
            LPUSH app:queue:1 v                                 | a: app:cache: b:
            EVAL s 1 a:1;@lua GET a:1                           | a: app:cache: b:
            EVAL s 1 a:1;@lua GET b:1                           | app:cache:
            EVAL s 0;@lua GET a:1                               | app:cache: b:
            EVAL s 1 a:1;@lua PUBLISH news v                    | app:cache: b:
            EVAL s 0;@lua SCAN 0 MATCH ap*                      | a: b:
            EVAL s 0;@lua KEYS *                                | ''
            KEYS *;SCAN 0;PUBLISH a:1 v                         | a: app:cache: b:
            SORT x BY a:* GET b:*                               | app:cache:
            MULTI;SET a:1 v;SET b:1 v;EXEC                      | app:cache:
            MULTI;@[::1]:2 GET b:1;INCR a:1;INCR a:2;EXEC       | app:cache: b:
            WATCH a:1;@unix:/s GET b:1;MULTI;SET a:2 v;EXEC     | app:cache: b:
            WATCH a:1;UNWATCH;MULTI;SET a:2 v;EXEC              | a: app:cache: b:
            HSET a:1 f v;MULTI;DEL a:1;DEL a:2;EXEC             | app:cache: b:
            MULTI;INCR a:1;INCR a:2                             | app:cache: b:
            @c:2 INCR a:1;@c:2 INCR a:2;@c:2 EXEC               | app:cache: b:
            NEW.COMMAND 2 a:1 a:2                               | ''
            MULTI;SET a:1 v;EVAL s 0;EXEC                       | app:cache: b:
            MULTI;SET a:1 v IFEQ w;SET a:2 v;EXEC               | app:cache: b:
            EVAL s 2 a:1 lock:{a:1};@lua PUBLISH news:{a:1} v   | a: app:cache: b:
            RPUSH waiting:{a:1} v                               | app:cache: b:
            GET lock:{a:1};EVAL s 0;@lua KEYS lock:*            | app:cache: b:
            SORT x GET item:*:{a:1}                             | app:cache: b:
            TYPE a:report:1;TYPE a:report:2;TYPE a:report:3     | a: app:cache: b:
            """)
    void onlySafePrefixesAreProposed(String commands, String prefixes) {
        JsonNode report = assess(SAFE + commands);
        assertThat(prefixes(report)).isEqualTo(prefixes);
        assertThat(report.get("transactions").asString()).isEqualTo("one-node");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sess:",
                "PHPREDIS_SESSION:",
                ":1:",
                "shop_database_shop_cache_",
                "users::",
                "views/",
                "app:prod2:"
            })
    void prefixEndsWhereRandomIdsStart(String prefix) {
        Random random = new Random(1);
        for (int keys : new int[] {10, 400, 3000}) {
            StringBuilder commands = new StringBuilder();
            for (int i = 0; i < keys; i++) {
                byte[] id = new byte[24];
                random.nextBytes(id);
                commands.append(i < 10 ? "GET " : "TYPE ")
                        .append(prefix)
                        .append(Base64.getUrlEncoder().encodeToString(id))
                        .append(';');
            }
            assertThat(prefixes(assess(commands.toString()))).isEqualTo(prefix);
        }
    }

    @Test
    void aBatchAcrossGroupsGivesTheirCommonPrefix() {
        String cache = repeat(10, "GET :1:page:#;GET :1:user:#") + "MULTI;SET :1:page:1 v;SET :1:user:1 v;EXEC";
        assertThat(prefixes(assess(cache))).isEqualTo(":1:");
        assertThat(prefixes(assess(cache + ";LPUSH :1:jobs v"))).isEmpty();
    }

    @Test
    void aSortPatternKeepsItsKeysTogetherAndIsSupported() {
        JsonNode report = assess(SAFE + "SORT a:1 BY weight_* STORE b:1");
        assertThat(prefixes(report)).isEqualTo("app:cache:");
        assertThat(report.get("unsupported")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "stats:2027-01-02:#, stats:",
        "build:e4da3b7f:page:#, build:",
        "rl:10.1.1.#, rl:",
        "shop_2024_cache:#;LPUSH shop_2024_jobs v, shop_2024_cache:",
        "shop:prod1:cache:#, shop:prod1:cache:"
    })
    void prefixEndsBeforeADateOrAHash(String key, String prefix) {
        assertThat(prefixes(assess(repeat(50, "GET " + key)))).isEqualTo(prefix);
    }

    @Test
    void wordsWithinANameGiveOnePrefix() {
        String commands = Stream.of("ann", "bob", "carol", "dave", "erin", "frank", "grace", "judy")
                .map(name -> repeat(10, "GET otp:" + name + ".#@example.org"))
                .collect(Collectors.joining());
        assertThat(prefixes(assess(commands))).isEqualTo("otp:");
    }

    @Test
    void idleKeysInAnotherDatabaseStayTogether() {
        assertThat(prefixes(run(log(SAFE) + log("TYPE a:1").replace("[0", "[3")).json()))
                .isEqualTo("app:cache: b:");
    }

    @Test
    void aSetOfKeyNamesGetsANoteAndAnUnknownCommandShowsNoArgument() {
        assertThat(run(log(SAFE + "SADD a:tag a:1")).text()).contains("lists the names of other keys");
        assertThat(run(log(SAFE + "NEW.AUTH hunter")).text())
                .contains("NEW.AUTH")
                .doesNotContain("hunter");
    }

    @Test
    void idsInTheMiddleGiveOnePrefix() {
        assertThat(prefixes(assess(repeat(50, "MGET user:#:name user:#:mail user:#:age"))))
                .isEqualTo("user:");
    }

    @Test
    void unsafeKeyInAnotherDatabaseCounts() {
        JsonNode report =
                run(log(SAFE) + log("LPUSH a:1 v").replace("[0", "[20")).json();
        assertThat(prefixes(report)).isEqualTo("app:cache: b:");
        assertThat(report.get("databases").asInt()).isEqualTo(21);
    }

    @Test
    void probesOfStockClientsAreNotReported() {
        CommandRun run = run(log(SAFE + "CLIENT CAPA redirect;CLUSTER NODES;CLIENT MAINT_NOTIFICATIONS ON"));
        assertThat(run.text()).doesNotContain("CLIENT", "CLUSTER");
        assertThat(run.code()).isZero();
    }

    @Test
    void settingsAndUnsupportedCommandsAreReported() {
        CommandRun run =
                run(log(SAFE + "MULTI;SET a:1 v;EXPIRE a:2 9;EXEC;PUBSUB NUMSUB c;WAIT 1 0;MULTI;FLUSHDB;EXEC"));
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.json().get("transactions").asString()).isEqualTo("split");
        assertThat(run.json().get("subscribers").asString()).isEqualTo("exact");
        assertThat(run.text()).contains("atomic only within each node", "A sample can miss rare commands");
        assertThat(run.json().get("unsupported").findValuesAsString("command"))
                .containsExactly("FLUSHDB in MULTI", "WAIT");
    }

    @Test
    void limitsNeverMakeAKeySafe() {
        assertThat(prefixes(assess(SAFE + "MULTI;SET a:1 v;" + repeat(10_001, "SET x# v") + "SET b:1 v;EXEC")))
                .isEqualTo("app:cache:");
        assertThat(prefixes(assess(SAFE + "WATCH a:1;" + repeat(10_001, "@d:# WATCH x") + "MULTI;SET b:1 v;EXEC")))
                .isEqualTo("app:cache:");
        assertThat(prefixes(assess(SAFE + "EVAL s 1 a:1;" + repeat(10_001, "@lua GET a:1") + "@lua GET b:1")))
                .isEqualTo("app:cache:");
        assertThat(prefixes(assess(SAFE + "SUNION" + " x".repeat(100_000) + " a:1")))
                .isEmpty();
        String longKey = "a:" + "x".repeat(1000);
        assertThat(prefixes(assess(SAFE + "RENAME " + longKey + "1 " + longKey + "2")))
                .isEqualTo("app:cache: b:");
        String manyPrefixes = IntStream.range(0, 100)
                .mapToObj(i -> repeat(3, "GET " + (char) ('a' + i / 10) + (char) ('a' + i % 10) + ":#"))
                .collect(Collectors.joining());
        assertThat(assess(manyPrefixes).get("shardPrefixes")).hasSize(64);
        assertThat(run(log(manyPrefixes)).text()).contains("Some safe prefixes exceed the limit of 64");
    }

    @Test
    void binaryKeysAndATruncatedLineGiveAResultWithoutSecrets() {
        CommandRun run =
                run("OK\n" + log("SET a:4f9token81c2d7e6b5 hunter;SET \\xff\\x00\\\" hunter;SET  hunter;" + SAFE)
                        + "1.000000 [0 c:1] \"SET\" \"a:1\" \"hunter");
        assertThat(prefixes(run.json())).isEqualTo("a: app:cache: b:");
        assertThat(run.json().get("skippedLines").asInt()).isEqualTo(1);
        assertThat(run.text() + run.err()).doesNotContain("hunter", "token");
    }

    @Test
    void aLineThatWasCutOffNeverMakesAPrefixSafe() {
        String value = "v".repeat(200);
        for (String command :
                List.of("EVAL " + value + " 2 a:1 a:2", "RENAME a:" + value + " a:2", "SET a:" + value + " v")) {
            String line = log(command);
            for (int columns = 30; columns < line.lastIndexOf(" \"") - 3; columns++) {
                CommandRun run = run(log(SAFE) + line.substring(0, columns) + "\n" + log(SAFE));
                assertThat(prefixes(run.json()))
                        .as("%s", line.substring(0, columns))
                        .isEmpty();
                assertThat(run.code()).isEqualTo(1);
            }
        }
        String transaction = log("MULTI;SET a:1 " + value + ";SET a:2 " + value + ";EXEC;SET b:1 " + value);
        assertThat(prefixes(run(log(SAFE) + transaction.replaceAll("(?m)^(.{160}).*", "$1"))
                        .json()))
                .isEqualTo("app:cache: b:");
    }

    @Test
    void compressedLogWithoutItsEndIsRead() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(log(SAFE + repeat(20_000, "GET a:#")).getBytes(UTF_8));
        }
        byte[] cut = Arrays.copyOf(bytes.toByteArray(), bytes.size() - 1_000);

        CommandRun run = CommandRun.withInput(cut, "assess", "--log", "-", "--json");

        assertThat(prefixes(run.json())).isEqualTo("a: app:cache: b:");
        assertThat(run.json().get("skippedLines").asInt()).isEqualTo(1);
    }

    @Test
    void aBatchCountsForTheNamesOfTaggedKeys() {
        JsonNode report = assess(SAFE + "RENAME b:1 b:2;MULTI;SET a:{b:1} v;SET a:{b:2} v;EXEC");

        assertThat(prefixes(report)).isEqualTo("a: app:cache:");
        assertThat(report.get("transactions").asString()).isEqualTo("split");
    }

    @Test
    void msetGetsTheNoteOnAtomicity() {
        assertThat(run(log(SAFE + "MSET a:1 v a:2 v")).text()).contains("MSET writes several keys of a:.");
        assertThat(run(log(SAFE + "MSET a:{1}x v a:{1}y v")).text()).doesNotContain("atomic");
    }

    @Test
    void examplesShowNoTokenAndTheTableEveryProposedPrefix() {
        String commands = "GET a:qwertyuiopasdf;GET reset:zxcvbnmasdfgh:mail;LPUSH poiuytrewqlkjh v;" + SAFE
                + IntStream.range(0, 26)
                        .mapToObj(i -> repeat(3, "GET cache" + (char) ('a' + i) + ":#"))
                        .collect(Collectors.joining());

        assertThat(CommandRun.withInput(log(commands).getBytes(UTF_8), "assess", "--log", "-")
                        .text())
                .contains("cachea:", "cachez:")
                .doesNotContain("more)", "qwerty", "zxcvbn", "poiuyt");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --shard=a:      | LPUSH a:1 v;RENAME b:1 b:2         | 0 | nothing would fail
            --shard=a:      | RENAME a:1 lock:{a:1}              | 0 | nothing would fail
            --shard=a:      | MULTI;SET a:1 v;SET a:2 v;EXEC     | 0 | transactions: split
            --shard=a:      | MULTI;SET a:1 v;SET b:2 v;EXEC     | 1 | Sharding a: is not known to be safe (transaction)
            --shard=a:      | EVAL s 0;@lua KEYS a*              | 1 | searched on one node
            --shard=a:      | NEW.COMMAND a:1                    | 1 | not fully analyzed
            --shard=a:      | GET x:{a:1};EVAL s 0;@lua KEYS x:* | 1 | searched on one node
            --shard=c:      | TYPE c:1                           | 1 | no commands seen
            --shard=^a:     | GET a:1                            | 1 | No sampled key starts with "^a:"
            --shard=spring: | GET spring:session:sessions:1      | 1 | keys of Spring Session
            --shard-hex=ff  | GET \\xff1                         | 0 | { hex: ff }
            --shard-all     | RENAME a:{1} b:{1}                 | 0 | (all keys)
            --shard-all     | RENAME x y                         | 1 | (multi-key command): RENAME x y
            """)
    void theUsersOwnChoiceIsJudged(String choice, String commands, int exitCode, String expected) {
        CommandRun run = CommandRun.withInput(log(SAFE + commands).getBytes(UTF_8), "assess", "--log", "-", choice);

        assertThat(run.text()).contains(expected);
        assertThat(run.code()).isEqualTo(exitCode);
    }

    @Test
    void aLogWithoutKeysIsReportedAsUnchecked() {
        CommandRun empty = run("");
        CommandRun keyless = CommandRun.withInput(log("PING").getBytes(UTF_8), "assess", "--log", "-", "--shard-all");

        assertThat(empty.text()).contains("The log is empty");
        assertThat(keyless.text())
                .contains("The sample has no keys, so --shard-all could not be judged.")
                .doesNotContain("--shard-hex");
        assertThat(List.of(empty.code(), keyless.code())).containsOnly(1);
    }

    @Test
    void compressedWindowsLogIsDecoded() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(("OK\n" + log(SAFE)).replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16));
        }
        assertThat(CommandRun.withInput(bytes.toByteArray(), "assess", "--log", "-", "--json")
                        .json())
                .isEqualTo(assess(SAFE));
    }

    @Test
    void badInputGetsOneLine() {
        assertThat(run("user:1\n").err()).hasLineCount(1).contains("contains no MONITOR output");
        assertThat(CommandRun.expecting(2, "assess --log missing.log").err())
                .hasLineCount(1)
                .contains("missing.log");
        assertThat(CommandRun.expecting(2, "assess --log - --out x").err()).contains("needs the server's address");
    }

    static String repeat(int count, String commands) {
        return IntStream.range(0, count)
                .mapToObj(i -> commands.replace("#", "" + i) + ";")
                .collect(Collectors.joining());
    }

    /** Formats commands that are separated by semicolons. Each may start with {@code @CLIENT}. */
    static String log(String commands) {
        return Pattern.compile(";")
                .splitAsStream(commands)
                .map(command -> (command.startsWith("@") ? command.substring(1) : "c:1 " + command).split(" ", 2))
                .map(parts -> "1700000000.000001 [0 " + parts[0] + "] \"" + parts[1].replace(" ", "\" \"") + "\"\n")
                .collect(Collectors.joining());
    }

    static String prefixes(JsonNode report) {
        return report.get("shardPrefixes").valueStream().map(JsonNode::asString).collect(Collectors.joining(" "));
    }

    private static JsonNode assess(String commands) {
        return run(log(commands)).json();
    }

    private static CommandRun run(String log) {
        return CommandRun.withInput(log.getBytes(UTF_8), "assess", "--log", "-", "--json");
    }
}
