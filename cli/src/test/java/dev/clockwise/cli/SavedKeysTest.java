package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.testkit.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Key lists and owners files give the same result however they were saved, or a warning says why they may not. */
@Tag("cpu-bound")
@Tag("long")
class SavedKeysTest {

    private static final Placement RING = Placement.ring("x", "y", "z");
    private static final String KEYS = keys(40);
    private static final String OWNERS =
            KEYS.lines().map(key -> key + "\t" + RING.owner(key).id() + "\n").collect(Collectors.joining());

    private static final List<String> COUNTING_VERBS = List.of(
            "balance -t RING --json --keys",
            "plan -t RING --add w --json --keys",
            "check -t RING --json --keys",
            "diff RING MODULO --json --keys");

    @TempDir
    Path folder;

    private static String keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "café:" + i + "\n").collect(Collectors.joining());
    }

    @BeforeEach
    void writeTopologies() throws IOException {
        String nodes = "clockwise: 1\nnodes: [{ id: x }, { id: 'y' }, { id: z }]\n";
        Files.writeString(folder.resolve("ring.yaml"), nodes);
        Files.writeString(folder.resolve("modulo.yaml"), nodes + "placement: { type: modulo }\n");
    }

    private CommandRun run(String words, byte[] input) {
        return CommandRun.withInput(
                input,
                Stream.of(words.split(" ", -1))
                        .map(word -> switch (word) {
                            case "RING" -> folder.resolve("ring.yaml").toString();
                            case "MODULO" -> folder.resolve("modulo.yaml").toString();
                            case "FILE" -> folder.resolve("saved").toString();
                            default -> word;
                        })
                        .toArray(String[]::new));
    }

    private CommandRun run(String words, String input) {
        return run(words, input.getBytes(UTF_8));
    }

    private CommandRun runOnFile(String words, byte[] content) throws IOException {
        Files.write(folder.resolve("saved"), content);
        return run(words + " FILE", "");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*WITHOUT_BOM")
    void everySubcommandReadsEveryFileFormat(SavedForm form) throws IOException {
        CommandRun owner = run("owner -t RING", form.encode(KEYS));
        assertThat(owner.text()).isEqualTo(OWNERS);
        assertThat(owner.err()).isEmpty();
        for (String verb : COUNTING_VERBS) {
            String referenceOutput = runOnFile(verb, KEYS.getBytes(UTF_8)).text();
            for (CommandRun encodedRun :
                    List.of(runOnFile(verb, form.encode(KEYS)), run(verb + " -", form.encode(KEYS)))) {
                assertThat(encodedRun.text()).as(verb).isNotEmpty().isEqualTo(referenceOutput);
                assertThat(encodedRun.err()).as(verb).isEmpty();
            }
        }
        assertIdentical(runOnFile("diff RING --owners", form.encode(OWNERS)));
        assertIdentical(run("diff RING --owners -", form.encode(OWNERS)));
        assertThat(run("owner -t - café:0", form.encode(Files.readString(folder.resolve("ring.yaml"))))
                        .lines())
                .containsExactly(OWNERS.lines().findFirst().orElseThrow());
    }

    private static void assertIdentical(CommandRun diff) {
        assertThat(diff.err()).isEmpty();
        assertThat(diff.text()).contains("Identical: both sides agree on the owners of 40 keys");
        assertThat(diff.code()).isZero();
    }

    @Test
    void compareReadsKeysLikeTheOtherVerbs() throws IOException {
        String verb = "compare -t RING --json --keys";
        assertThat(run(verb + " -", SavedForm.GZIP_OF_POWERSHELL.encode(KEYS)).text())
                .isNotEmpty()
                .isEqualTo(runOnFile(verb, KEYS.getBytes(UTF_8)).text());
    }

    @ParameterizedTest
    @EnumSource(names = {"CR", "CRLF", "GZIP_OF_POWERSHELL", "BLANK_LINES"})
    void formatsWorkAcrossBlocksAndThreads(SavedForm form) throws IOException {
        String manyKeys = keys(80_000);
        String verb = COUNTING_VERBS.get(0);
        CommandRun encodedRun = runOnFile(verb, form.encode(manyKeys));
        assertThat(encodedRun.err()).isEmpty();
        assertThat(encodedRun.text())
                .isEqualTo(runOnFile(verb, manyKeys.getBytes(UTF_8)).text());
    }

    @Test
    void concatenatedFilesAndBlankLinesAreRead() {
        String concatenatedKeys =
                "\ufeff" + KEYS.replace("café:20", "\ufeffcafé:20").replace("café:30", " \t\u00a0\ncafé:30");
        CommandRun owner = run("owner -t RING", concatenatedKeys.replace("\n", "\r\r\n"));
        assertThat(owner.text()).isEqualTo(OWNERS);
        assertThat(owner.err()).isEmpty();
    }

    static Stream<Arguments> ambiguousLists() {
        return Stream.of(
                Arguments.of(KEYS.replaceAll("(?m)^.+$", "\"$0\""), "is in quotes"),
                Arguments.of(KEYS.replaceAll("(?m)^.+$", "'$0'"), "is in quotes"),
                Arguments.of("1) \"k\"\n2) \"l\"\n", "is in quotes"),
                Arguments.of(KEYS.replace(":37\n", ":37 \n"), "\"café:37 \" has leading or trailing whitespace"),
                Arguments.of(KEYS.replace("café:37", "\u00a0café:37"), "has leading or trailing whitespace"),
                Arguments.of("k\n\\x3dl\n", "contains an escape"),
                Arguments.of(KEYS + "\"l,m\"\nn\n", "is in quotes"),
                Arguments.of("k\n\u001b[01;31ml\u001b[m\n", "a color code"),
                Arguments.of("Keys of March\n" + KEYS, "\"Keys of March\" looks like a title"),
                Arguments.of("Report\nkey\n" + KEYS, "\"key\" looks like a title or header row"),
                Arguments.of("k,\nl,\n", "several columns"),
                Arguments.of("sep=,\nk\n", "several columns"),
                Arguments.of("key,hits\nk,1\n", "several columns"),
                Arguments.of("id,size,ttl\nuser:1,5,3\n", "several columns"),
                Arguments.of("{\"key\":\"a\"}\n{\"key\":\"b\"}\n", "appears to be JSON"),
                Arguments.of(OWNERS, "several columns"),
                Arguments.of("Key\n" + KEYS, "skipped \"Key\" as a header row"));
    }

    @ParameterizedTest
    @MethodSource("ambiguousLists")
    void anAmbiguousListGetsAWarningUnlessItIsRaw(String list, String cause) {
        for (String verb : Stream.concat(
                        Stream.of("owner -t RING"), COUNTING_VERBS.stream().map(each -> each + " -"))
                .toList()) {
            assertThat(run(verb, list).err())
                    .as(verb)
                    .startsWith("warning: standard input")
                    .contains(cause, "--raw")
                    .hasLineCount(1);
            assertThat(run(verb + " --raw", list).err()).as(verb).isEmpty();
        }
    }

    @Test
    void headerRowIsSkippedUnlessItIsTheOnlyLine() {
        assertThat(run("owner -t RING", "\n\"key\"\n" + KEYS).text()).isEqualTo(OWNERS);
        assertThat(run("owner -t RING", "Keys of March\n\"\"\n\nkey \n" + KEYS).text())
                .isEqualTo(OWNERS);
        CommandRun headerOnlyRun = run("owner -t RING", "key\n");
        assertThat(headerOnlyRun.text()).isEqualTo("key\t" + RING.owner("key").id() + "\n");
        assertThat(headerOnlyRun.err()).isEmpty();
    }

    @Test
    void rawKeysKeepEveryByte() {
        List<String> keys = List.of("\ufeffk", "l\r", "", " ", "=m\tn", "\\x41");
        CommandRun owner = run("owner -t RING --raw", String.join("\n", keys));
        assertThat(owner.text())
                .isEqualTo(keys.stream()
                        .map(key -> key + "\t" + RING.owner(key).id() + "\n")
                        .collect(Collectors.joining()));
        assertThat(run("diff RING --raw --owners -", owner.out()).text())
                .contains("Identical: both sides agree on the owners of 6 keys");
    }

    static Stream<String> ownersFromSpreadsheets() {
        return Stream.of(
                OWNERS.replaceAll("[^\t\n]+", "\"$0\""),
                OWNERS.replace("\n", "\t\t\n") + "\t\t\t\n",
                OWNERS.replace("\t", "\t ").replace("\n", "\u00a0\n"),
                OWNERS.replaceAll("\t(.)", "\t\"$1,w\""),
                OWNERS.replace('\t', ','),
                OWNERS.replace("\t", ", "),
                OWNERS.replace('\t', ';'),
                OWNERS.replace('\t', ',').replace("\n", ",,\r\n") + ",,,\r\n",
                OWNERS.replaceAll("[^\t\n]+", "\"$0\"").replace('\t', ','),
                OWNERS.replaceAll("\t(.)", ",\"$1,w\""),
                OWNERS.replaceAll("\t(.)", ";$1,w"));
    }

    @ParameterizedTest
    @MethodSource("ownersFromSpreadsheets")
    void ownersMayComeFromASpreadsheet(String owners) {
        assertIdentical(run("diff RING --owners -", owners));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Key\tOwner",
                "\"cache key\"\t\"server name\"",
                "user_id\tShard",
                "key \t owner",
                "Owners, March\n\nkey\towner"
            })
    void aHeaderRowOfOwnersIsSkippedWithAWarning(String header) {
        for (char separator : "\t,;".toCharArray()) {
            CommandRun diff = run("diff RING --owners -", (header + "\n" + OWNERS).replace('\t', separator));
            assertThat(diff.text()).contains("Identical: both sides agree on the owners of 40 keys");
            assertThat(diff.err()).contains("as a header row");
        }
    }

    @Test
    void csvKeysMayContainSeparatorsAndQuotes() {
        String table = Stream.of("a,b", "c;d", "say \"hi\", twice", "e\"f")
                .map(key -> "\"" + key.replace("\"", "\"\"") + "\","
                        + RING.owner(key).id() + "\n")
                .collect(Collectors.joining());
        assertIdentical(
                run("diff RING --owners -", table + OWNERS.replace('\t', ',').split("\n", 5)[4]));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b,x", "\"a,x", "a,\"x", "a\tx", "Total"})
    void csvRowWithoutTwoColumnsIsRejected(String row) {
        CommandRun diff = run("diff RING --owners -", OWNERS.replace('\t', ',') + row + "\n");
        assertThat(diff.err()).contains("line 41: expected KEY, a comma and OWNER");
        assertThat(diff.code()).isEqualTo(2);
    }

    @Test
    void otherEncodingIsRejectedWithItsLineUnlessItIsRaw() {
        byte[] windows1252 = "user:1\tx\r\ncafé:1\tx\r\n".getBytes(ISO_8859_1);
        List<String> verbs = new ArrayList<>(List.of("owner -t RING", "diff RING --owners -"));
        COUNTING_VERBS.forEach(verb -> verbs.add(verb + " -"));
        for (String verb : verbs) {
            CommandRun run = run(verb, windows1252);
            assertThat(run.err())
                    .as(verb)
                    .contains("line 2 is not UTF-8 text", "--raw")
                    .hasLineCount(1);
            assertThat(run.code()).isEqualTo(2);
            assertThat(run(verb, SavedForm.UTF_16LE_WITHOUT_BOM.encode("k\tx\n"))
                            .err())
                    .contains("line 1 is not UTF-8 text");
            assertThat(run(verb + " --raw", windows1252).code()).as(verb).isLessThan(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:david\tnode-old", "video\tlocalhost"})
    void differingFirstRowIsNotTreatedAsHeader(String row) {
        assertThat(run("diff RING --owners -", row + "\n" + OWNERS).code()).isOne();
    }

    @Test
    void aHeaderRowThatArrivesAloneGetsAWarning() {
        InputStream splitInput = new SequenceInputStream(
                new ByteArrayInputStream("key\n".getBytes(UTF_8)), new ByteArrayInputStream(KEYS.getBytes(UTF_8)));
        assertThat(CommandRun.onScreen(splitInput, "owner", "--nodes", "n").err())
                .contains("header row");
    }

    @Test
    void ambiguousOwnersGetAWarning() {
        assertThat(run("diff RING --owners -", OWNERS + "\"a\"\"b\"\tx\n").err())
                .contains("is in quotes");
        assertThat(run("diff RING --owners -", "x\tk\n").err()).contains("put KEY before OWNER");
        assertThat(run("diff RING --owners -", "owner,key\nx,k\n").err()).contains("put KEY before OWNER");
        assertThat(run("diff RING --owners -", OWNERS.replaceAll("(?m)^[^\t\n]+", "\"$0\""))
                        .err())
                .contains("warning: standard input: ", "is in quotes");
        assertThat(run("diff RING --owners -", "键\t节点\n" + OWNERS).err())
                .contains("warning: standard input: ", "may be a header row");
        assertThat(run("diff RING --owners -", OWNERS.replace("\n", "\tx\n")).err())
                .contains("warning: standard input: ", "has several columns");
        assertThat(run("diff RING --owners -", OWNERS.replace("\t", " \t")).err())
                .contains("warning: standard input: ", "has leading or trailing whitespace");
    }

    @Test
    void errorLineNumberIncludesSkippedLines() {
        assertThat(run("diff RING --owners -", "key\towner\n\n\nk\tx\n\nl,y\n").err())
                .contains("standard input, line 6: expected KEY, a tab and OWNER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"owner -t -", "balance -t - --keys -", "diff - -", "diff - --owners -"})
    void standardInputIsReadOnce(String words) throws IOException {
        CommandRun run = run(words, Files.readString(folder.resolve("ring.yaml")));
        assertThat(run.err()).contains("standard input cannot be used for both");
        assertThat(run.code()).isEqualTo(2);
    }

    @Test
    void textOfAnotherEncodingThatWasAppendedIsNoticed() {
        String utf16Keys = new String(KEYS.replace("é", "e").getBytes(UTF_16LE), ISO_8859_1);
        assertThat(run("owner -t RING", ("user:1\r\nuser:2\r\n" + utf16Keys).getBytes(ISO_8859_1))
                        .err())
                .contains("line 3 is not UTF-8 text");
        CommandRun runWithByteOrderMark =
                run("owner -t RING", ("\377\376" + utf16Keys + "user:41\nuser:42\nuser:43\n").getBytes(ISO_8859_1));
        assertThat(runWithByteOrderMark.err()).contains("line 41 is not UTF-16LE text");
        assertThat(runWithByteOrderMark.code()).isEqualTo(2);
        assertThat(run("owner -t RING", "\ufeff上海上海上海上海\n".getBytes(UTF_16LE)).text())
                .startsWith("上海上海上海上海\t");
    }

    @Test
    void aDashAsTheOnlyKeyGetsAWarning() {
        assertThat(run("owner -t RING -", "k\n").err()).contains("is treated as a key");
    }

    @Test
    void standardInputCannotBeUsedAsStore() {
        assertThat(run("topology history -t -", "").err()).contains("standard input cannot be watched or modified");
    }

    @Test
    void otherArchivesAreRefused() throws IOException {
        CommandRun run = runOnFile(COUNTING_VERBS.get(0), "PK\003\004\024\0 and so on".getBytes(UTF_8));
        assertThat(run.err()).contains("save the file as plain text");
        assertThat(run.code()).isEqualTo(2);
    }
}
