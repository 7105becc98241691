package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of lists, IDs and addresses in flags, including common typing mistakes. */
class TypedFlagsTest {

    private static final String NODE_WITH_ADDRESS = "{ id: p, address: 'redis://127.0.0.1:1' }";

    @TempDir
    Path folder;

    /** Writes the document of a cache, so that a change needs no servers. */
    private Path document(String nodes) throws IOException {
        return Files.writeString(
                Files.createTempFile(folder, "t", ".yaml"), "clockwise: 1\ncache: true\nnodes: [" + nodes + "]\n");
    }

    private static CommandRun apply(Path file, String... change) {
        List<String> arguments = new ArrayList<>(List.of("plan", "-t", file.toString(), "--apply", "--ask", "none"));
        arguments.addAll(List.of(change));
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    private Topology topologyAfterChange(String nodes, String... change) throws IOException {
        Path file = document(nodes);
        CommandRun run = apply(file, change);
        assertThat(run.code()).as(run.err()).isZero();
        return TopologyDocument.read(file).withEpoch(1).withCache(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"p, q, r=2", " p ,q,\tr = 2 ", "p,\u00a0q,\r\nr=2\n"})
    void whitespaceAroundIdsIsIgnored(String nodes) {
        CommandRun run = CommandRun.of("balance", "--json", "--nodes", nodes);
        assertThat(run.err()).isEmpty();
        assertThat(run.text())
                .isEqualTo(
                        CommandRun.of("balance", "--json", "--nodes", "p,q,r=2").text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"p q r", "p;q;r", "p\nq\nr", "p\tq", "p\u00a0q", "p=1 q=2", "p|q", "p，q"})
    void otherSeparatorsAreRefused(String nodes) {
        for (CommandRun run : List.of(
                CommandRun.of("owner", "--nodes", nodes, "k"),
                CommandRun.of("plan", "--nodes", "s", "--add", nodes),
                CommandRun.of("compare", "--nodes", "s", "--add", nodes))) {
            assertThat(run.err()).contains("separate ids with commas").hasLineCount(1);
            assertThat(run.code()).isEqualTo(2);
        }
    }

    @Test
    void aForgottenCommaAndADecimalCommaAreNamed() {
        assertThat(CommandRun.of("owner", "--nodes", "p, q r", "k").err())
                .startsWith("warning: --nodes")
                .contains("\"q r\"", "separate ids with commas");
        assertThat(CommandRun.of("owner", "--nodes", "p=1,5,q", "k").err()).contains("warning: --nodes", "p=1.5");
        CommandRun add = CommandRun.of("plan", "--nodes", "p", "--add", "q=1,5");
        assertThat(add.err()).contains("q=1.5");
        assertThat(add.code()).isEqualTo(2);
        assertThat(CommandRun.of("owner", "--nodes", "1=2,2,3", "k").err()).isEmpty();
    }

    @Test
    void everyChangeTakesAList() throws IOException {
        assertThat(topologyAfterChange(
                        "{ id: p }, { id: q }, { id: r }",
                        "--add",
                        "s, t=2",
                        "--remove",
                        "p, q",
                        "--weight",
                        "r = 3,s=4",
                        "--zone",
                        "s=up, t = down ",
                        "--address",
                        "s = redis://:x,t=y@127.0.0.1:1, t=redis://127.0.0.1:2 ",
                        "--force"))
                .isEqualTo(Topology.of(
                        Node.of("r").withWeight("3"),
                        Node.of("s").withWeight("4").withZone("up").withAddress("redis://:x,t=y@127.0.0.1:1"),
                        Node.of("t").withWeight("2").withZone("down").withAddress("redis://127.0.0.1:2")));
    }

    @Test
    void storedIdsAreNamedByTheirExactBytes() throws IOException {
        String nodes = "{ id: p }, { id: q }, { id: 'p,q' }, { id: ' p' }, { id: 'rack 1' }";
        assertThat(topologyAfterChange(
                                nodes, "--remove", "p,q", "--weight", " p=2", "--add", "rack 2", "--zone", "q=a,b")
                        .nodes())
                .containsExactly(
                        Node.of(" p").withWeight("2"),
                        Node.of("p"),
                        Node.of("q").withZone("a,b"),
                        Node.of("rack 1"),
                        Node.of("rack 2"));
    }

    @Test
    void compareAcceptsOneAddedAndOneRemovedNode() {
        assertThat(CommandRun.of("compare", "--nodes", "p,q", "--add", "r,s").err())
                .contains("--add takes exactly one node (was 2)");
        assertThat(CommandRun.of("compare", "--nodes", "p,q,r", "--remove", "p, q")
                        .err())
                .contains("--remove takes exactly one node (was 2)");
    }

    @Test
    void checkTakesListsWithBlanks() {
        CommandRun runWithSpaces = CommandRun.of(
                "check",
                "--nodes",
                "p,q",
                "--load",
                "p = 1, q=3",
                "--size",
                "p=1, q=2",
                "--accept",
                "one-copy, modulo");
        CommandRun runWithoutSpaces = CommandRun.of(
                "check", "--nodes", "p,q", "--load", "p=1,q=3", "--size", "p=1,q=2", "--accept", "one-copy,modulo");
        assertThat(runWithSpaces.text()).isNotEmpty().isEqualTo(runWithoutSpaces.text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis://app_cache_2:6380", "REDIS://127.0.0.1:2", "Rediss://u:p%40@127.0.0.1:2"})
    void addressesAreTakenAsTyped(String address) throws IOException {
        assertThat(topologyAfterChange(NODE_WITH_ADDRESS, "--add", "q", "--address", "q=" + address)
                        .node("q"))
                .contains(Node.of("q").withAddress(address));
    }

    @Test
    void anAtSignInAPasswordIsStoredEncoded() throws IOException {
        Path file = document(NODE_WITH_ADDRESS);
        CommandRun run = apply(file, "--add", "q", "--address", "q=redis://:sec@ret@127.0.0.1:2");
        assertThat(run.err()).contains("%40");
        assertThat(run.text() + run.err()).doesNotContain("sec", "ret@");
        assertThat(Files.readString(file)).contains("redis://:sec%40ret@127.0.0.1:2");
    }

    @Test
    void unknownIdIsNotAppendedToPreviousAddress() throws IOException {
        CommandRun run = apply(document("{ id: p }"), "--address", "p=redis://127.0.0.1:1,qq=redis://127.0.0.1:2");
        assertThat(run.err()).contains("\"qq\"");
        assertThat(run.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a,b'", "“a,b”", "[a,b]", "\"a\",\"b\""})
    void quotesAndBracketsAroundIdsGetAWarning(String list) {
        assertThat(CommandRun.of("owner", "--nodes", list, "k").err()).contains("a quote or bracket");
        assertThat(CommandRun.of("owner", "--nodes", "[::1]:1,[::2]", "k").err())
                .isEmpty();
    }

    @Test
    void aListThatTheShellHasSplitIsExplained() {
        assertThat(CommandRun.of("owner", "--nodes", "a,", "b,", "c").err()).contains("quote the list");
    }

    @Test
    void rejectedAddressIsReportedWithItsCause() throws IOException {
        CommandRun run =
                apply(document(NODE_WITH_ADDRESS), "--add", "q", "--address", "q=redis://:sec/ret@127.0.0.1:2");
        assertThat(run.err()).contains("%2F").doesNotContain("sec", "ret@");
        assertThat(run.code()).isEqualTo(2);
    }

    @Test
    void checkFindsNamesThatOnlyLookAlike() throws IOException {
        String nodes = "{ id: web-1, zone: north }, { id: Web-1, zone: 'North ' }, { id: \"db\u00a0\", zone: south }";
        CommandRun run =
                CommandRun.onColumns(400, "check", "-t", document(nodes).toString());
        assertThat(run.text())
                .contains("similar-ids", "\"Web-1\" and \"web-1\"")
                .contains("similar-zones", "\"North \" and \"north\"")
                .contains("blanks-in-ids");
        assertThat(CommandRun.of(
                                "check",
                                "-t",
                                document("{ id: 'a 1', zone: v }, { id: b, zone: v }")
                                        .toString())
                        .text())
                .contains("one-copy")
                .doesNotContain("similar-", "blanks-in-ids");
    }
}
