package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs({OS.LINUX, OS.MAC})
class PlanApplyTest {

    private static final String TWO_NODES = "clockwise: 1\nepoch: 4\nnodes: [{ id: a }, { id: b }]\n";
    private static final String MODULO = TWO_NODES + "placement: { type: modulo }\n";

    @TempDir
    private Path folder = Path.of("");

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("t.yaml"), text);
    }

    private static String[] applyArguments(String options) {
        return ("plan --apply " + options).split(" ", -1);
    }

    private static CommandRun apply(String options) {
        return CommandRun.of(applyArguments(options));
    }

    private static void assertRefused(CommandRun run, String why) {
        assertThat(run.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).hasLineCount(1).contains(why);
    }

    @Test
    void applyIncrementsEpochAndKeepsPermissions() throws IOException {
        Path file = Files.setPosixFilePermissions(file(TWO_NODES), PosixFilePermissions.fromString("rw-r-----"));
        Topology before = TopologyDocument.read(file);
        CommandRun run = apply("-t " + file + " --add c");
        assertThat(run.code()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.lines()).endsWith("applied: " + file + " is now at version 5");
        assertThat(TopologyDocument.read(file)).isEqualTo(before.plus(Node.of("c")));
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void backupNeverOverwritesAFile() throws IOException {
        Path other = Files.writeString(folder.resolve("other"), "precious");
        Files.createSymbolicLink(folder.resolve("t.yaml.version-4"), other);
        CommandRun run = apply("-t " + file("# secret\n" + TWO_NODES) + " --add c");
        assertThat(other).hasContent("precious");
        assertThat(Path.of(run.text()
                        .replaceFirst("(?s).*the previous file is saved as ", "")
                        .strip()))
                .hasContent("# secret\n" + TWO_NODES);
    }

    @Test
    void lockFileDoesNotFollowSymlinks() throws IOException {
        Files.createSymbolicLink(folder.resolve(".t.yaml.lock"), folder.resolve("other"));
        assertRefused(apply("-t " + file(TWO_NODES) + " --add c"), ".t.yaml.lock");
        assertThat(folder.resolve("other")).doesNotExist();
    }

    @Test
    void notesThatJumpIgnoresWeights() throws IOException {
        assertThat(apply("-t " + file(TWO_NODES + "placement: { type: jump }") + " --weight a=3")
                        .text())
                .contains("jump ignores weights");
    }

    @Test
    void commentsSurviveInAHiddenCopy() throws IOException {
        Path old = folder.resolve("t.yaml.version-4");
        assertThat(apply("-t " + file("# call Ana first\n" + TWO_NODES) + " --add c")
                        .text())
                .contains("the previous file is saved as " + old);
        assertThat(old).hasContent("# call Ana first\n" + TWO_NODES);
        assertThat(Files.getPosixFilePermissions(old)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void noChangeWritesNothing() throws IOException {
        Path file = file(TWO_NODES);
        CommandRun run = apply("-t " + file + " --weight a=1");
        assertThat(run.code()).isZero();
        assertThat(run.lines()).endsWith("nothing to apply: " + file + " stays at version 4");
        assertThat(file).hasContent(TWO_NODES);
    }

    @Test
    void aWarningNeedsForce() throws IOException {
        Path file = file(MODULO);
        CommandRun run = apply("-t " + file + " --add c");
        assertThat(run.code()).isEqualTo(ExitCodes.PROBLEM_FOUND);
        assertThat(run.err()).contains("not applied", "--force");
        assertThat(file).hasContent(MODULO);
        assertThat(apply("-t " + file + " --add c --force").code()).isZero();
        assertThat(TopologyDocument.read(file).nodes()).hasSize(3);
    }

    @Test
    void invalidApplyIsRejected() throws IOException {
        Path file = file(TWO_NODES);
        assertRefused(apply("--nodes a --add b"), "cannot be used with --nodes");
        assertRefused(apply("-t " + file + " --remove a --weight b=0 --force"), "would leave no node");
        assertRefused(apply("-t " + file + " --add c --html " + folder), "it is a directory");
        assertRefused(CommandRun.of("plan", "--nodes", "a", "--add", "b", "--force"), "requires --apply");
        Files.createDirectory(folder.resolve(".t.yaml.lock"));
        assertRefused(apply("-t " + file + " --add c"), "cannot be replaced");
        assertThat(file).hasContent(TWO_NODES);
    }

    @Test
    void ofTwoDocumentsForOneEpochOnlyTheFirstIsApplied() throws IOException {
        Path file = file(TWO_NODES);
        String next = TWO_NODES.replace("4", "5");
        Path first = Files.writeString(folder.resolve("first.yaml"), next.replace("b", "c"));
        Path second = Files.writeString(folder.resolve("second.yaml"), next.replace("b", "d"));
        assertThat(apply(file + " " + first).code()).isZero();
        assertThat(apply(file + " " + first).text()).contains("nothing to apply");
        assertRefused(apply(file + " " + second), "the second document must have version 6");
        assertThat(TopologyDocument.read(file)).isEqualTo(TopologyDocument.read(first));
    }

    /** The keys come through a pipe, so the test knows when the command has read the topology. */
    @ParameterizedTest
    @ValueSource(strings = {"4", "5"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void concurrentChangeIsNotOverwritten(String epoch) throws Exception {
        Path file = file(TWO_NODES);
        Path pipe = folder.resolve("keys");
        Path page = folder.resolve("plan.html");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        FutureTask<CommandRun> run =
                new FutureTask<>(() -> apply("-t " + file + " --add c --keys " + pipe + " --html " + page));
        new Thread(run).start();
        String other = TWO_NODES.replace("4", epoch).replace("b", "z");
        try (OutputStream keys = Files.newOutputStream(pipe)) {
            file(other);
            keys.write('k');
        }
        assertRefused(run.get(), "changed by someone else (read at version 4, now at version " + epoch + ")");
        assertThat(file).hasContent(other);
        assertThat(page).doesNotExist();
    }

    @Test
    void brokenOutputDoesNotHideWhatHappened() throws IOException {
        for (String why : List.of("Broken pipe", "No space left on device")) {
            assertThat(CommandRun.withBrokenOutput(why, applyArguments("-t " + file(TWO_NODES) + " --add c"))
                            .err())
                    .startsWith("applied: ");
        }
        assertThat(CommandRun.withBrokenOutput("Broken pipe", applyArguments("-t " + file(MODULO) + " --add c"))
                        .code())
                .isEqualTo(ExitCodes.PROBLEM_FOUND);
    }

    @Test
    void eachWrittenFileIsNamedButNotInsideJson() throws IOException {
        Files.writeString(folder.resolve("keys"), "k\n");
        String options =
                "-t @/t.yaml --remove a --remove b --add c --keys @/keys --cold @/cold --html @/page --save @/next"
                        .replace("@", folder.toString());
        String told = """
                applied: @/t.yaml is now at version 5
                wrote 1 moved key to @/cold
                wrote the page to @/page
                wrote topology version 5 to @/next
                """.replace("@", folder.toString());
        file(TWO_NODES);
        assertThat(apply(options).text()).endsWith(told);
        file(TWO_NODES);
        CommandRun run = apply(options + " --json");
        assertThat(run.err()).isEqualTo(told);
        assertThat(run.jsonLines()).hasSize(1);
    }
}
