package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.check.FindingName;
import dev.clockwise.cli.keys.KeyReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every malformed flag, weight, key file or document gives one clear line and exit code 2, and writes nothing. */
@ExtendWith(OwnTemporaryFolder.class)
class BadInputTest {

    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    owner k                             | clockwise owner: no topology: specify -t FILE or --nodes ID[=W],…
                    owner --nodes a -t f k              | clockwise owner: -t and --nodes are mutually exclusive
                    owner --nodes a,,b k                | clockwise owner: --nodes has a node without an id (was ""): write ID or ID=WEIGHT
                    owner --nodes a,a k                 | clockwise owner: node ids must be distinct ("a" was given twice): rename or drop one
                    owner --nodes a=x k                 | clockwise owner: weight of node "a" must be a decimal number (was "x"): for example 2.5, or 0 to drain the node
                    owner --nodes a=-1 k                | clockwise owner: weight of node "a" must be from 0 to 1000000000 with at most 9 decimals (was -1): for example 2.5, or 0 to drain the node
                    owner --nodes a=1e999999999 k       | clockwise owner: weight of node "a" must be from 0 to 1000000000 with at most 9 decimals (was 1E+999999999): for example 2.5, or 0 to drain the node
                    owner --nodes a,b=10000 k           | clockwise owner: a ring may have at most 1048576 points (1600160 were requested, about 54405440 bytes): lower points or weights, or raise maxPoints; nothing was built
                    owner --nodes a -n 0 k              | clockwise owner: -n must be a whole number from 1 to 64 (was "0"): for example 3
                    owner --nodes a -n x k              | clockwise owner: -n must be a whole number from 1 to 64 (was "x"): for example 3
                    owner --nodes a --points 0 k        | clockwise owner: --points must be a whole number from 1 to 268435456 (was "0"): for example 160
                    owner --nodes a --points 1e9 k      | clockwise owner: --points must be a whole number from 1 to 268435456 (was "1e9"): for example 160
                    owner -t f --points 5 k             | clockwise owner: --points requires --nodes: in a topology file, set the \"placement.points\" field
                    owner --nodes a --at 12x            | clockwise owner: a position must be a decimal or 0x hexadecimal integer from 0 to 2^128 - 1 (was "12x"): use a number such as 42 or 0x2a
                    owner --nodes a --at 18446744073709551616 | clockwise owner: position must be less than the hash space size 2^64 (was 18446744073709551616): take it modulo that size
                    owner --nodes a --at                | clockwise owner: --at requires positions as arguments, such as --at 0x10 99
                    owner --nodes a --at 1 zz           | clockwise owner: a position must be a decimal or 0x hexadecimal integer from 0 to 2^128 - 1 (was "zz"): use a number such as 42 or 0x2a
                    owner --nodes a\ufffd k             | clockwise owner: --nodes "a\ufffd" could not be decoded as UTF-8: pass it in a file or on standard input, or set LC_ALL=C.UTF-8
                    owner --nodes a --colour k          | clockwise owner: Unknown option: '--colour': did you mean --copies? (see clockwise owner --help)
                    explain --nodes a                   | clockwise explain: Missing required parameter: 'KEY' (see clockwise explain --help)
                    balance --nodes a --keys missing    | clockwise balance: key file missing does not exist: specify a file with one key per line
                    balance --nodes a --keys .          | clockwise balance: key file . is a directory: specify a file with one key per line
                    compare                             | clockwise compare: no topology: specify -t FILE or --nodes ID[=W],…
                    compare --nodes a=0,b=0             | clockwise compare: no node has a positive weight, so keys have no owner: give at least one node a weight above 0
                    compare --nodes a,b --add a         | clockwise compare: --add: node "a" is already in the topology
                    compare --nodes a,b --add =1        | clockwise compare: --add has a node without an id (was "=1"): write ID or ID=WEIGHT
                    compare --nodes a,b --remove c      | clockwise compare: --remove: node "c" is not in the topology
                    compare --nodes a,b=0 --remove b    | clockwise compare: --remove: node "b" is drained and owns no keys; choose a node with a positive weight
                    compare --nodes a,b=0 --remove a    | clockwise compare: --remove: node "a" is the only node with a positive weight; add another node first
                    compare --nodes a,b --within 0.9    | clockwise compare: --within must be a number from 1 to 1000, with at most 9 decimals (was "0.9"): for example 1.1
                    compare --nodes a,b --within NaN    | clockwise compare: --within must be a number from 1 to 1000, with at most 9 decimals (was "NaN"): for example 1.1
                    compare --nodes a,b --within x      | clockwise compare: --within must be a number from 1 to 1000, with at most 9 decimals (was "x"): for example 1.1
                    compare --nodes a,b --keys missing  | clockwise compare: key file missing does not exist: specify a file with one key per line
                    compare --nodes a,b=10000           | clockwise compare: a ring may have at most 1048576 points (1600160 were requested, about 54405440 bytes): lower points or weights, or raise maxPoints; nothing was built
                    compare --nodes a,b extra           | clockwise compare: Unmatched argument at index 3: 'extra' (see clockwise compare --help)
                    plan --nodes a                      | clockwise plan: no change to plan: specify BEFORE and AFTER, or a topology with --add, --remove, --weight, --zone or --address, or -t with --placement or --databases
                    plan one                            | clockwise plan: specify either two documents, BEFORE and AFTER, or one topology (-t or --nodes) with --add, --remove, --weight, --zone or --address
                    plan --nodes a --add a              | clockwise plan: --add: node "a" is already in the topology; to modify it, use --weight, --zone or --address
                    plan --nodes a --remove b           | clockwise plan: --remove: node "b" is not in the topology
                    plan --nodes a --weight b=1         | clockwise plan: --weight: node "b" is not in the topology
                    plan --nodes a --weight a           | clockwise plan: --weight must be ID=VALUE (was "a")
                    plan --nodes a --weight a=two       | clockwise plan: weight of node "a" must be a decimal number (was "two"): for example 2.5, or 0 to drain the node
                    plan --nodes a --add c=abc          | clockwise plan: weight of node "c" must be a decimal number (was "abc"): for example 2.5, or 0 to drain the node
                    plan --nodes a --add c=-1           | clockwise plan: weight of node "c" must be from 0 to 1000000000 with at most 9 decimals (was -1): for example 2.5, or 0 to drain the node
                    plan --nodes a --zone a=            | clockwise plan: --zone of node "a" must not be empty: write it as a=ZONE
                    plan --nodes a --address a=         | clockwise plan: --address of node "a" must not be empty: write it as a=redis://HOST:PORT
                    plan --nodes a --address b=s3cret   | clockwise plan: --address or --replace must be ID=ADDRESS, where ID is a node in the topology
                    plan --nodes a --address a=x --address a=y | clockwise plan: --address lists node "a" twice
                    plan --nodes a,b --weight a=2 --weight a=3 | clockwise plan: --weight lists node "a" twice
                    plan --nodes a,b --zone a=x --zone a=y | clockwise plan: --zone lists node "a" twice
                    plan --nodes a,b --add c --add c=2  | clockwise plan: --add lists node "c" twice
                    plan --nodes a,b --remove a --remove a | clockwise plan: --remove lists node "a" twice
                    plan --nodes a --add b --cold x     | clockwise plan: --cold requires --keys FILE
                    check --nodes a --balance 0.9       | clockwise check: --balance must be a number from 1 to 1000, with at most 9 decimals (was "0.9"): for example 1.25
                    check --nodes a --balance x         | clockwise check: --balance must be a number from 1 to 1000, with at most 9 decimals (was "x"): for example 1.25
                    check --nodes a --utilization 0     | clockwise check: --utilization must be a number above 0 and at most 100, with at most 9 decimals (was "0"): for example 70
                    check --nodes a --utilization 1e999999999 | clockwise check: --utilization must be a number above 0 and at most 100, with at most 9 decimals (was "1e999999999"): for example 70
                    check --nodes a,b --load a=1        | clockwise check: --load must list every active node (missing "b"), because loads are compared with each other
                    check --nodes a,b --load a=1,b=0    | clockwise check: --load of node "b" must be a number above 0 with at most 30 digits (was 0)
                    check --nodes a,b --load a=1,b=-2   | clockwise check: --load of node "b" must be a number above 0 with at most 30 digits (was -2)
                    check --nodes a --load a=1e999999999 | clockwise check: --load of node "a" must be a number above 0 with at most 30 digits (was 1e999999999)
                    check --nodes a --load a=x          | clockwise check: --load of node "a" must be a number above 0 (was "x"): write it as 145, 1.5 or 145GB
                    check --nodes a --load a            | clockwise check: --load must be ID=VALUE,… (was "a")
                    check --nodes a --load a=1,c=1      | clockwise check: --load: node "c" is not in the topology
                    check --nodes a,b=0 --load a=1,b=1  | clockwise check: --load lists node "b", which is drained (weight 0): omit it
                    check --nodes a --load a=1,a=2      | clockwise check: --load lists node "a" twice
                    check --nodes a --size c=1          | clockwise check: --size: node "c" is not in the topology
                    check --nodes a --keys missing      | clockwise check: key file missing does not exist: specify a file with one key per line
                    check --nodes a --accept one-cpy    | clockwise check: unknown finding "one-cpy" in --accept: use one of NAMES
                    plan --nodes a --add b --html no/x  | clockwise plan: could not write no/x (its directory does not exist): no file was written
                    """)
    void invalidInputPrintsOneLineAndExitsWith2(String arguments, String expected) {
        CommandRun run = CommandRun.of(arguments.split(" +"));
        assertThat(run.code()).as(run.err()).isEqualTo(2);
        String names = String.join(", ", FindingName.names());
        assertThat(run.err()).isEqualTo(expected.replace("NAMES", names) + "\n");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void aLogWithoutAccessesIsRefused() throws IOException {
        Path log = Files.writeString(folder.resolve("empty.log"), "");
        assertThat(CommandRun.of("check", "--nodes", "a", "--keys", log.toString())
                        .err())
                .isEqualTo("clockwise check: key file " + log
                        + " contains no keys: specify an access log with one key per line\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"balance --nodes a", "plan --nodes a --add b", "compare --nodes a,b"})
    void aFileWithoutKeysIsRefused(String arguments) throws IOException {
        Path keys = Files.writeString(folder.resolve("empty.txt"), "");
        CommandRun run = CommandRun.of((arguments + " --keys " + keys).split(" ", -1));
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .endsWith(": key file " + keys + " contains no keys: specify a file with one key per line\n");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void unknownSubcommandGetsASuggestion() {
        CommandRun run = CommandRun.of("blance");
        assertThat(run.err()).contains("'blance'").contains("did you mean balance");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.code()).isEqualTo(2);
    }

    @Test
    void aMalformedDocumentNamesItsLine() throws IOException {
        Path file = Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes:\n  - { id: a, wieght: 2 }\n");
        CommandRun run = CommandRun.of("owner", "-t", file.toString(), "k");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .startsWith("clockwise owner: " + file + ":3")
                .contains("wieght")
                .contains("weight");
        assertThat(run.err().lines()).hasSize(1);
    }

    @Test
    void aKeyBeyondTheLimitIsRefused() {
        byte[] key = new byte[KeyReader.MAX_KEY_BYTES + 1];
        Arrays.fill(key, (byte) 'k');
        CommandRun run = CommandRun.withInput(key, "owner", "--nodes", "a");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise owner: standard input, line 1: key exceeds the limit of 16777216 bytes: check"
                        + " that the file has one key per line\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"balance --nodes a", "plan --nodes a --add b", "compare --nodes a"})
    void aKeyBeyondTheLimitInAFileIsRefusedWithItsLine(String arguments) throws IOException {
        byte[] validLines = "key\n".repeat(200_000).getBytes(StandardCharsets.UTF_8);
        byte[] bytes = Arrays.copyOf(validLines, validLines.length + KeyReader.MAX_KEY_BYTES + 10);
        Arrays.fill(bytes, validLines.length, bytes.length, (byte) 'k');
        bytes[bytes.length - 2] = '\n';
        Path keys = Files.write(folder.resolve("keys.txt"), bytes);
        CommandRun run = CommandRun.of((arguments + " --keys " + keys).split(" ", -1));
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .endsWith(": key file " + keys
                        + ", line 200001: key exceeds the limit of 16777216 bytes: check that the file has one key"
                        + " per line\n");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void nothingIsWrittenWhereTheInputIsBad() throws IOException {
        Path cold = folder.resolve("cold.tsv");
        Path page = Files.writeString(folder.resolve("page.html"), "as it was");
        CommandRun run = CommandRun.of(
                "plan",
                "--nodes",
                "a",
                "--add",
                "b",
                "--keys",
                "missing",
                "--cold",
                cold.toString(),
                "--html",
                page.toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(Files.readString(page)).isEqualTo("as it was");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).containsExactly(page);
        }
    }

    @Test
    void inputFilesAreNeverOverwritten() throws IOException {
        String keys = ExampleFiles.keys(folder);
        Path topology = Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a }]\n");
        for (String[] optionAndFile : new String[][] {
            {"--cold", keys}, {"--html", topology.toString()}, {"--html", folder + "/./keys.txt"},
        }) {
            CommandRun run = CommandRun.of(
                    "plan",
                    "-t",
                    topology.toString(),
                    "--add",
                    "b",
                    "--keys",
                    keys,
                    optionAndFile[0],
                    optionAndFile[1]);
            assertThat(run.err())
                    .isEqualTo(
                            "clockwise plan: " + optionAndFile[0] + " file " + Path.of(optionAndFile[1])
                                    + " is already used as an input or output: specify a different file; nothing was written\n");
            assertThat(run.code()).isEqualTo(2);
        }
        assertThat(Path.of(keys)).isNotEmptyFile();
        assertThat(topology).content().startsWith("clockwise: 1");
        String page = folder.resolve("p").toString();
        assertThat(CommandRun.of("plan", "--nodes", "a", "--add", "b", "--html", page, "--save", page)
                        .code())
                .isEqualTo(2);
        assertThat(Path.of(page)).doesNotExist();
    }

    @Test
    void allFilesAreWrittenOrNone() throws IOException {
        Path page = folder.resolve("page.html");
        String[][] invalidOptions = {{"--save", folder.resolve("no/x.yaml").toString()}, {"-n", "0"}};
        for (String[] invalidOption : invalidOptions) {
            CommandRun run = CommandRun.of(
                    "plan",
                    "--nodes",
                    "a",
                    "--add",
                    "b",
                    "--html",
                    page.toString(),
                    invalidOption[0],
                    invalidOption[1]);
            assertThat(run.code()).isEqualTo(2);
            try (Stream<Path> files = Files.list(folder)) {
                assertThat(files).isEmpty();
            }
        }
    }

    @Test
    void theLastEpochCannotChange() throws IOException {
        Path file = Files.writeString(
                folder.resolve("t.yaml"), "clockwise: 1\nepoch: 9223372036854775807\nnodes: [{ id: a }]\n");
        assertThat(CommandRun.of("plan", "-t", file.toString(), "--add", "b").err())
                .isEqualTo("clockwise plan: the topology has reached the maximum epoch, 9223372036854775807, and"
                        + " cannot be changed: stop all routers, set a lower epoch and version in " + file
                        + ", send DEL clockwise:fence to each server, delete the routers' local copies of the"
                        + " topology, and restart the routers\n");
    }

    @Test
    void failureToPrintHelpIsReportedInOneLine() {
        CommandRun run = CommandRun.withBrokenOutput("No space left on device", "owner", "--help");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise: could not write to standard output (No space left on device): the"
                        + " output is incomplete\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    reshard        | clockwise: unknown command 'reshard': did you mean move? (see clockwise --help)
                    blance         | clockwise: unknown command 'blance': did you mean balance? (see clockwise --help)
                    frobnicate     | clockwise: unknown command 'frobnicate' (see clockwise --help)
                    topology aply  | clockwise topology: unknown command 'aply': did you mean apply? (see clockwise topology --help)
                    """)
    void unknownCommandIsReportedEvenIfAFileFollows(String command, String message) {
        assertThat(CommandRun.expecting(2, command + " -t pom.xml").err()).isEqualTo(message + "\n");
    }
}
