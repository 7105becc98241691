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

    private Path writeTopology(String text) throws IOException {
        return Files.writeString(folder.resolve("t.yaml"), text);
    }

    private static String[] applyArguments(String options) {
        return ("plan --apply " + options).split(" ", -1);
    }

    private static CommandRun apply(String options) {
        return CommandRun.of(applyArguments(options));
    }

    private static void assertRefused(CommandRun run, String reason) {
        assertThat(run.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).hasLineCount(1).contains(reason);
    }

    @Test
    void applyIncrementsEpochAndKeepsPermissions() throws IOException {
        Path file =
                Files.setPosixFilePermissions(writeTopology(TWO_NODES), PosixFilePermissions.fromString("rw-r-----"));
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
        Path symlinkTarget = Files.writeString(folder.resolve("other"), "precious");
        Files.createSymbolicLink(folder.resolve("t.yaml.version-4"), symlinkTarget);
        CommandRun run = apply("-t " + writeTopology("# secret\n" + TWO_NODES) + " --add c");
        assertThat(symlinkTarget).hasContent("precious");
        assertThat(Path.of(run.text()
                        .replaceFirst("(?s).*the previous file is saved as ", "")
                        .strip()))
                .hasContent("# secret\n" + TWO_NODES);
    }

    @Test
    void lockFileDoesNotFollowSymlinks() throws IOException {
        Files.createSymbolicLink(folder.resolve(".t.yaml.lock"), folder.resolve("other"));
        assertRefused(apply("-t " + writeTopology(TWO_NODES) + " --add c"), ".t.yaml.lock");
        assertThat(folder.resolve("other")).doesNotExist();
    }

    @Test
    void notesThatJumpIgnoresWeights() throws IOException {
        assertThat(apply("-t " + writeTopology(TWO_NODES + "placement: { type: jump }") + " --weight a=3")
                        .text())
                .contains("jump ignores weights");
    }

    @Test
    void commentsSurviveInAnOwnerOnlyBackup() throws IOException {
        Path backupFile = folder.resolve("t.yaml.version-4");
        assertThat(apply("-t " + writeTopology("# call Ana first\n" + TWO_NODES) + " --add c")
                        .text())
                .contains("the previous file is saved as " + backupFile);
        assertThat(backupFile).hasContent("# call Ana first\n" + TWO_NODES);
        assertThat(Files.getPosixFilePermissions(backupFile)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void noChangeWritesNothing() throws IOException {
        Path file = writeTopology(TWO_NODES);
        CommandRun run = apply("-t " + file + " --weight a=1");
        assertThat(run.code()).isZero();
        assertThat(run.lines()).endsWith("nothing to apply: " + file + " stays at version 4");
        assertThat(file).hasContent(TWO_NODES);
    }

    @Test
    void aWarningNeedsForce() throws IOException {
        Path file = writeTopology(MODULO);
        CommandRun run = apply("-t " + file + " --add c");
        assertThat(run.code()).isEqualTo(ExitCodes.PROBLEM_FOUND);
        assertThat(run.err()).contains("not applied", "--force");
        assertThat(file).hasContent(MODULO);
        assertThat(apply("-t " + file + " --add c --force").code()).isZero();
        assertThat(TopologyDocument.read(file).nodes()).hasSize(3);
    }

    @Test
    void invalidApplyIsRejected() throws IOException {
        Path file = writeTopology(TWO_NODES);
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
        Path file = writeTopology(TWO_NODES);
        String nextDocument = TWO_NODES.replace("4", "5");
        Path firstDraft = Files.writeString(folder.resolve("first.yaml"), nextDocument.replace("b", "c"));
        Path secondDraft = Files.writeString(folder.resolve("second.yaml"), nextDocument.replace("b", "d"));
        assertThat(apply(file + " " + firstDraft).code()).isZero();
        assertThat(apply(file + " " + firstDraft).text()).contains("nothing to apply");
        assertRefused(apply(file + " " + secondDraft), "the second document must have version 6");
        assertThat(TopologyDocument.read(file)).isEqualTo(TopologyDocument.read(firstDraft));
    }

    /** The keys come through a pipe, so the test knows when the command has read the topology. */
    @ParameterizedTest
    @ValueSource(strings = {"4", "5"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void concurrentChangeIsNotOverwritten(String epoch) throws Exception {
        Path file = writeTopology(TWO_NODES);
        Path pipe = folder.resolve("keys");
        Path page = folder.resolve("plan.html");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        FutureTask<CommandRun> run =
                new FutureTask<>(() -> apply("-t " + file + " --add c --keys " + pipe + " --html " + page));
        new Thread(run).start();
        String concurrentDocument = TWO_NODES.replace("4", epoch).replace("b", "z");
        try (OutputStream keys = Files.newOutputStream(pipe)) {
            writeTopology(concurrentDocument);
            keys.write('k');
        }
        assertRefused(run.get(), "changed by someone else (read at version 4, now at version " + epoch + ")");
        assertThat(file).hasContent(concurrentDocument);
        assertThat(page).doesNotExist();
    }

    @Test
    void brokenOutputDoesNotHideWhatHappened() throws IOException {
        for (String reason : List.of("Broken pipe", "No space left on device")) {
            assertThat(CommandRun.withBrokenOutput(
                                    reason, applyArguments("-t " + writeTopology(TWO_NODES) + " --add c"))
                            .err())
                    .startsWith("applied: ");
        }
        assertThat(CommandRun.withBrokenOutput(
                                "Broken pipe", applyArguments("-t " + writeTopology(MODULO) + " --add c"))
                        .code())
                .isEqualTo(ExitCodes.PROBLEM_FOUND);
    }

    @Test
    void eachWrittenFileIsNamedButNotInsideJson() throws IOException {
        Files.writeString(folder.resolve("keys"), "k\n");
        String options =
                "-t @/t.yaml --remove a --remove b --add c --keys @/keys --cold @/cold --html @/page --save @/next"
                        .replace("@", folder.toString());
        String expectedMessages = """
                applied: @/t.yaml is now at version 5
                wrote 1 moved key to @/cold
                wrote the page to @/page
                wrote topology version 5 to @/next
                """.replace("@", folder.toString());
        writeTopology(TWO_NODES);
        assertThat(apply(options).text()).endsWith(expectedMessages);
        writeTopology(TWO_NODES);
        CommandRun run = apply(options + " --json");
        assertThat(run.err()).isEqualTo(expectedMessages);
        assertThat(run.jsonLines()).hasSize(1);
    }
}
