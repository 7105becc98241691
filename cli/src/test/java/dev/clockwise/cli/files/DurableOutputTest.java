package dev.clockwise.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that gets its name by a rename is complete after a power loss. */
@Tag("long")
class DurableOutputTest {

    @TempDir
    private Path directory;

    @Test
    void outputIsSyncedBeforeItsRenameAndItsDirectoryAfterward() throws IOException {
        Path file = directory.resolve("saved.yaml");

        assertSyncs(file, "content", () -> {
            try (AtomicOutputFile output = new AtomicOutputFile(file, false)) {
                output.write("content");
                output.commit();
            }
        });
    }

    @Test
    void commentBackupIsSyncedBeforeItsRenameAndItsDirectoryAfterward() throws IOException {
        Path file = Files.writeString(directory.resolve("t.yaml"), "# a comment");

        assertSyncs(directory.resolve("t.yaml.version-3"), "# a comment", () -> CommentBackup.create(file, 3));
    }

    private void assertSyncs(Path file, String content, SyncedFiles.Action write) throws IOException {
        List<Path> synced = SyncedFiles.during(directory, write);

        assertThat(synced).hasSize(2).endsWith(directory);
        assertThat(synced.get(0)).as("the temporary file").doesNotExist();
        assertThat(file).hasContent(content);
    }
}
