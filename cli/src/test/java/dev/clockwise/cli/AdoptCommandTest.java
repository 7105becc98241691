package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code clockwise adopt}, which converts a dialect topology to a native one without moving keys. */
class AdoptCommandTest {

    @TempDir
    private Path folder = Path.of("");

    private static final String SESSIONS = ExampleFiles.path("sessions.yaml");

    @Test
    void adoptedRingIsVerifiedAndWritten() {
        Path outputFile = folder.resolve("adopted.yaml");
        CommandRun run = CommandRun.of("adopt", SESSIONS, "--out", outputFile.toString());
        assertThat(run.code()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.text())
                .isEqualTo("every key keeps its node (exact)\nwritten to " + outputFile
                        + ": custom-ring of 293 points, epoch 2\n");
        assertThat(outputFile).content().doesNotContain("maxPoints");
        Topology adoptedTopology = TopologyDocument.read(outputFile);
        assertThat(adoptedTopology.node("session-3").orElseThrow().address()).isEqualTo("10.0.0.3:6379");
    }

    @Test
    void adoptedTableIsVerifiedAndListsSlots() throws IOException {
        Path table = Files.writeString(folder.resolve("table.yaml"), """
                clockwise: 1
                placement: { dialect: libmemcached-modula }
                nodes:
                  - { id: "10.0.0.1", order: 0 }
                  - { id: "10.0.0.2", order: 1 }
                """);
        Path outputFile = folder.resolve("adopted.yaml");
        CommandRun run = CommandRun.of("adopt", table.toString(), "--out", outputFile.toString());
        assertThat(run.text())
                .isEqualTo("every key keeps its node (exact)\nwritten to " + outputFile
                        + ": slot-table of 16,384 slots, epoch 2\n");
    }

    @Test
    void unknownOptionsAreRejectedWithAlternatives() {
        CommandRun run = CommandRun.of("adopt", "--nodes", "a,b", SESSIONS);
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .startsWith("clockwise adopt: Unknown option")
                .endsWith(": did you mean clockwise adopt " + SESSIONS + "? (see clockwise adopt --help)\n");
        assertThat(CommandRun.of("balance", SESSIONS).err()).contains("did you mean -t " + SESSIONS);
    }

    @Test
    void writeErrorDoesNotClaimAMissingFileIsUnchanged() throws IOException {
        Path fileInMissingDirectory = folder.resolve("nowhere/x.yaml");
        assertThat(CommandRun.of("adopt", SESSIONS, "--out", fileInMissingDirectory.toString())
                        .err())
                .isEqualTo("clockwise adopt: could not write " + fileInMissingDirectory
                        + " (its directory does not exist): no file was written\n");
        assertThat(CommandRun.of("adopt", SESSIONS, "--out", folder.toString()).err())
                .isEqualTo(
                        "clockwise adopt: could not write " + folder + " (it is a directory): the file is unchanged\n");
    }

    @Test
    void printsDocumentToStdoutAndVerificationToStderr() {
        CommandRun run = CommandRun.of("adopt", SESSIONS);
        assertThat(run.err()).isEqualTo("every key keeps its node (exact)\n");
        assertThat(TopologyDocument.parse(run.text(), "adopted").nodes()).hasSize(3);
    }

@Test
void adoptionKeepsTheDatabases() throws IOException {
Path input = Files.writeString(folder.resolve("in.yaml"), Files.readString(Path.of(SESSIONS)) + "databases: 4\n");
Path output = folder.resolve("adopted.yaml");
CommandRun.expecting(0, "adopt " + input + " --out " + output);
assertThat(TopologyDocument.read(output).databases()).isEqualTo(4);
}
}
