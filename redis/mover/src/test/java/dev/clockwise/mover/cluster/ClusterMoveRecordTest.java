package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.SyncedFiles;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMoveRecordTest {
    @Test
    void storedRequestIsParsedAndWrittenBackUnchanged(@TempDir Path folder) throws IOException {
        assertThat(roundTrip(folder, "--reverse").change()).isNull();
        assertThat(roundTrip(folder, "--add b:1=1.5 --remove c:1 --remove d:1 --weight a:1=0")
                        .change())
                .isEqualTo(new WeightChange(
                        Map.of("b:1", new BigDecimal("1.5")), List.of("d:1", "c:1"), Map.of("a:1", BigDecimal.ZERO)));
    }

    @Test
    @Tag("long")
    void recordIsSyncedBeforeItsRenameAndItsDirectoryAfterward(@TempDir Path folder) throws IOException {
        List<Path> synced = SyncedFiles.during(folder, () -> roundTrip(folder, "--reverse"));

        assertThat(synced).hasSize(2).endsWith(folder);
        assertThat(synced.get(0)).as("the temporary file").doesNotExist();
    }

    private static SlotGoal roundTrip(Path folder, String request) throws IOException {
        List<String> lines = List.of(
                "clockwise cluster move 1",
                "goal " + request,
                "before a:1 0-16383",
                "wanted b:1 0-16383",
                "shard a:1",
                "join b:1",
                "begun");
        Path file = Files.write(folder.resolve("cluster.move"), lines);
        ClusterMoveRecord record = ClusterMoveRecord.read(file).orElseThrow();
        record.write(file);
        assertThat(Files.readAllLines(file)).isEqualTo(lines);
        return record.goal();
    }
}
