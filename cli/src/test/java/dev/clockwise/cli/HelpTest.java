package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.terminal.ExitCodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cpu-bound")
class HelpTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "owner",
                "explain",
                "balance",
                "plan",
                "check",
                "compare",
                "import",
                "adopt",
                "dialects",
                "diff",
                "move",
                "recover",
                "accept",
                "audit",
                "hot",
                "status",
                "rebalance",
                "topology",
                "up"
            })
    void everySubcommandShowsExamples(String verb) {
        CommandRun run = CommandRun.of(verb, "--help");
        assertThat(run.code()).isZero();
        assertThat(run.text())
                .startsWith("Usage: clockwise " + verb)
                .contains("Examples:", "  clockwise " + verb + " ");
        assertThat(run.err()).isEmpty();
    }

    @Test
    void noArgumentsListsSubcommands() {
        assertThat(CommandRun.of().text())
                .contains(
                        "owner",
                        "explain",
                        "balance",
                        "plan",
                        "check",
                        "compare",
                        "import",
                        "adopt",
                        "dialects",
                        "completion",
                        "Exit codes:");
        assertThat(CommandRun.of("--version").text()).startsWith("clockwise ");
    }

    @Test
    void completionScriptCoversSubcommandsAndOptions() {
        CommandRun run = CommandRun.of("completion");
        assertThat(run.code()).isZero();
        assertThat(run.text())
                .contains(
                        "_complete_clockwise",
                        "--nodes",
                        "balance",
                        "compare",
                        "--json",
                        "dialects",
                        "--within",
                        "recover",
                        "accept",
                        "--replicas",
                        "--near-cache",
                        "--watch",
                        "--repair");
    }

    @ParameterizedTest
    @ValueSource(strings = {"owner", "explain", "balance", "plan", "check", "compare"})
    void linesAreWrappedAtOneIndent(String verb) {
        List<String> lines = CommandRun.of(verb, "--help").lines();
        assertThat(lines).allMatch(line -> line.length() <= 100);
        assertThat(lines).anyMatch(line -> line.contains("\"{ type: slots, bits: 18 }\""));
        int optionLineIndex = IntStream.range(0, lines.size())
                .filter(i -> lines.get(i).contains("--placement=TYPE "))
                .findFirst()
                .orElseThrow();
        List<String> continuationLines = lines.subList(optionLineIndex + 1, lines.size()).stream()
                .takeWhile(line -> !line.strip().startsWith("-"))
                .toList();
        assertThat(continuationLines.stream()
                        .map(line -> line.length() - line.stripLeading().length())
                        .distinct())
                .hasSize(1);
    }

    /** Paragraphs fill the terminal width. Example commands are never wrapped, so that they can be copied. */
    @ParameterizedTest
    @MethodSource("helps")
    void paragraphsAreWordWrapped(int columns, List<String> command) {
        List<String> arguments = new ArrayList<>(command);
        arguments.add("--help");
        List<String> lines =
                CommandRun.onColumns(columns, arguments.toArray(String[]::new)).lines();
        for (int i = 0; i + 1 < lines.size(); i++) {
            String line = lines.get(i);
            String nextLine = lines.get(i + 1);
            if (line.matches("(?!Usage:)[^\\s].*[^.:)]") && nextLine.matches("[^\\s].*")) {
                assertThat(line.length() + 1 + nextLine.split(" ", 2)[0].length())
                        .as(line)
                        .isGreaterThanOrEqualTo(columns);
            }
            boolean isExampleLine = line.matches(" {2,4}(clockwise|openssl|redis-cli|source|[A-Z×/\\[\\], 0-9]+) .*");
            assertThat(line.length() <= columns || isExampleLine).as(line).isTrue();
            assertThat(line).as("no name of a value is cut").doesNotMatch("\\s+([…=\\]]|\\[=).*");
        }
    }

    private static Stream<Arguments> helps() {
        return IntStream.of(80, 100)
                .boxed()
                .flatMap(columns -> Stream.of(
                                "",
                                "up",
                                "password",
                                "move",
                                "recover",
                                "accept",
                                "audit",
                                "hot",
                                "status",
                                "rebalance",
                                "owner",
                                "explain",
                                "balance",
                                "plan",
                                "compare",
                                "check",
                                "diff",
                                "import",
                                "adopt",
                                "dialects",
                                "completion")
                        .map(verb -> Arguments.of(columns, verb.isEmpty() ? List.of() : List.of(verb))));
    }

    /** Exit code 1 means that a problem was found. A warning alone does not cause it. */
    @Test
    void exitCodesMatchHelp() {
        assertThat(String.join(" ", CommandRun.of("--help").lines()))
                .contains("1 if the command found a problem or a difference");
        CommandRun runWithTooFewNodes = CommandRun.of("owner", "--nodes", "a,b", "-n", "3", "k");
        assertThat(runWithTooFewNodes.err()).startsWith("warning: requested 3 nodes per key");
        assertThat(runWithTooFewNodes.code()).isZero();
        for (String verb : List.of("owner", "explain", "balance")) {
            assertThat(CommandRun.of(verb, "--help").text()).contains("Exits with 1 if ");
            List<String> arguments = new ArrayList<>(List.of(verb, "--nodes", "a=0"));
            if (!verb.equals("balance")) {
                arguments.add("k");
            }
            assertThat(CommandRun.of(arguments.toArray(String[]::new)).code()).isEqualTo(1);
        }
    }

    @TempDir
    private Path folder = Path.of("");

    /** Runs the examples in each command's help, except those that read standard input or write files. */
    @ParameterizedTest
    @ValueSource(
            strings = {"", "owner", "explain", "balance", "plan", "check", "compare", "import", "adopt", "dialects"})
    void everyExampleRuns(String verb) {
        CommandRun help = verb.isEmpty() ? CommandRun.of("--help") : CommandRun.of(verb, "--help");
        List<String> examples = help.lines().stream()
                .map(String::strip)
                .filter(line -> line.startsWith("clockwise ") && !line.contains("<") && !line.contains("keys.txt"))
                .toList();
        assertThat(examples).isNotEmpty();
        for (String example : examples) {
            String[] arguments = example.substring("clockwise ".length())
                    .replace("examples/", ExampleFiles.root() + "/examples/")
                    .split(" +", -1);
            for (int i = 0; i < arguments.length; i++) {
                boolean isBareFileName = arguments[i].endsWith(".yaml") && !arguments[i].contains("/");
                arguments[i] = isBareFileName ? folder.resolve(arguments[i]).toString() : arguments[i];
            }
            CommandRun run = CommandRun.of(arguments);
            // Two examples warn: changing the placement moves keys, and twemproxy's host ejection cannot be imported.
            boolean warns = example.contains(" --placement rendezvous --save ") || example.contains(" import ");
            assertThat(run.err().lines().filter(line -> !warns || !line.matches("(.*: )?(warning|note): .*")))
                    .as(example)
                    .hasSize(example.matches(".* import .* --out .*") ? 1 : 0)
                    .allMatch(line -> line.startsWith("wrote the topology of pool "));
            assertThat(run.code()).as(example).isEqualTo(warns ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK);
        }
    }

    @Test
    void everySubcommandIsInExactlyOneGroupWithAOneLineSummary() {
        String help = CommandRun.onColumns(80, "--help").text();
        String groups = help.substring(help.indexOf("\n\n") + 2, help.indexOf("\n\nExamples:"));
        assertThat(groups.split("\n\n", -1))
                .hasSizeGreaterThan(1)
                .allMatch(group -> group.matches("[A-Z].*:(\n  [a-z]+ +[A-Z].*\\.)+"));

        // The completion script is generated from the registered subcommands, independently of the groups.
        List<String> registeredSubcommands = Pattern.compile("(?m)^function _picocli_clockwise_([a-z]+)\\(")
                .matcher(CommandRun.of("completion").text())
                .results()
                .map(function -> function.group(1))
                .toList();
        assertThat(groups.lines()
                        .filter(line -> line.startsWith(" "))
                        .map(line -> line.strip().split(" ", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(registeredSubcommands);
    }

    @Test
    void topologyHelpListsItsOwnSubcommands() {
        assertThat(CommandRun.of("topology", "--help").text()).contains("Commands:\n  show ", "\n  rollback ");
    }

    @Test
    void completionOffersFiles() {
        assertThat(CommandRun.of("completion").text()).contains("compgen -f");
        assertThat(CommandRun.of("completion", "--help").text()).startsWith("Usage: clockwise completion");
    }
}
