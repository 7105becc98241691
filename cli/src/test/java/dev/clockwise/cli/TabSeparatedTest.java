package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys and ids stay text in tab-separated output, and {@code diff --owners} reads them back. */
class TabSeparatedTest {

    @TempDir
    Path folder;

    private String writeTopologyWithSpecialIds() throws IOException {
        return Files.writeString(folder.resolve("odd.yaml"), """
                        clockwise: 1
                        nodes: [{ id: p }, { id: "p,q" }, { id: "=r" }, { id: "s\\tt " }, { id: '"u"' }, { id: '\\x41' }]
                        """).toString();
    }

    private static List<String> printedKeys(String... keys) {
        List<String> arguments = new ArrayList<>(List.of("owner", "--nodes", "n", "--"));
        arguments.addAll(List.of(keys));
        return CommandRun.of(arguments.toArray(String[]::new)).lines().stream()
                .map(line -> line.replaceFirst("\tn$", ""))
                .toList();
    }

    @Test
    void ordinaryKeysPrintAsTheyAre() {
        String[] keys = {"a=b", "dir\\new", "a,b", "-12", "+4930123", "@anna", "say \"hi\"", "é", "f(x)", "a\\x"};
        assertThat(printedKeys(keys)).containsExactly(keys);
    }

    @Test
    void separatorsAndFormulasAreEscaped() {
        assertThat(printedKeys("a\tb", "a\nb\r", "=1+1", "@SUM(A1)", "-2|x", "\"=1\"", "a\\x41"))
                .containsExactly(
                        "a\\x09b", "a\\x0ab\\x0d", "\\x3d1+1", "\\x40SUM(A1)", "\\x2d2|x", "\\x22=1\"", "a\\x5cx41");
    }

    @Test
    void controlCharactersAreEscapedOnATerminal() {
        for (String mode : List.of("--raw", "--points=160")) {
            CommandRun run = CommandRun.atTerminal("owner", "--nodes", "n", mode, "é\u001b[2J\u009b\u202e");
            assertThat(run.text()).isEqualTo("é\\x1b[2J\\xc2\\x9b\\xe2\\x80\\xae\tn\n");
        }
        byte[] keys = "a\u001b[2J\n\u009bb\n".getBytes(ISO_8859_1);
        assertThat(CommandRun.onScreen(new ByteArrayInputStream(keys), "owner", "--nodes", "n", "--raw")
                        .text())
                .isEqualTo("a\\x1b[2J\tn\n\\x9bb\tn\n");
    }

    @Test
    void anyKeysAndIdsAreReadBack() throws IOException {
        String topology = writeTopologyWithSpecialIds();
        List<String> pieces = List.of(
                "\t", "\n", "\r", "=", "\"", "\\", "x", "41", "\\x09", ",", " ", "\ufeffa", "\u001b", "é", "-", "(");
        Property.check("keys are read back", 10, random -> {
            List<String> arguments = new ArrayList<>(List.of("owner", "-t", topology, "-n", "" + random.nextInt(1, 3)));
            arguments.add("--");
            for (int i = 0; i < 200; i++) {
                StringBuilder key = new StringBuilder();
                random.ints(random.nextInt(6), 0, pieces.size()).forEach(piece -> key.append(pieces.get(piece)));
                arguments.add(key.toString());
            }
            String[] words = arguments.toArray(String[]::new);
            CommandRun owner = random.nextBoolean() ? CommandRun.of(words) : CommandRun.atTerminal(words);
            assertThat(owner.lines()).hasSize(200).allMatch(line -> line.matches("([^\t=\"][^\t]*)?\t[^\t=\"][^\t]*"));
            CommandRun diff = CommandRun.withInput(owner.out(), "diff", topology, "--owners", "-");
            assertThat(diff.text()).contains("Identical: both sides agree on the owners of 200 keys");
            assertThat(diff.err()).isEmpty();
        });
    }

    @Test
    void anotherProgramNeedNotEscapeAComma() throws IOException {
        Path oneNodeFile = Files.writeString(folder.resolve("one.yaml"), "clockwise: 1\nnodes: [{ id: 'v,w' }]\n");
        assertThat(CommandRun.withInput("k\tv,w\n".getBytes(UTF_8), "diff", oneNodeFile.toString(), "--owners", "-")
                        .text())
                .contains("Identical: both sides agree on the owners of 1 key");
    }

    @Test
    void coldKeysHaveThreeColumnsAndNoFormula() throws IOException {
        Path movedKeysFile = folder.resolve("cold.tsv");
        CommandRun run = CommandRun.withInput(
                "k\r\nl\tm\r\n=n\r\n".getBytes(UTF_8),
                "plan",
                "--nodes",
                "old",
                "--remove",
                "old",
                "--add",
                "=new=1",
                "--keys",
                "-",
                "--cold",
                movedKeysFile.toString());
        assertThat(run.code()).isZero();
        assertThat(Files.readAllLines(movedKeysFile))
                .containsExactly("k\told\t\\x3dnew", "l\\x09m\told\t\\x3dnew", "\\x3dn\told\t\\x3dnew");
    }
}
