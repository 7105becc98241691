package dev.clockwise.mover.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.topology.internal.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The most recent Redis Cluster move started by this user, saved in the state directory so that it can be resumed or
 * reversed. Contains no credentials.
 *
 * @param goal the original and target slot assignments
 * @param done whether the move completed
 */
record ClusterMoveRecord(SlotGoal goal, boolean done) {
    private static final String FORMAT = "clockwise cluster move 1";
    private static final String DONE = "done";
    private static final String BEGUN = "begun";

    /** Returns the record file for a cluster, which is identified by its seed hosts. */
    static Path file(Path directory, String clusterUri) {
        List<String> hosts =
                ClusterAddress.parse(clusterUri).seeds().stream().sorted().toList();
        return directory.resolve(
                "cluster-" + UUID.nameUUIDFromBytes(String.join(",", hosts).getBytes(UTF_8)) + ".move");
    }

    static Optional<ClusterMoveRecord> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(file);
            String lastLine = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
            return Optional.of(SlotGoal.parse(lines)
                    .filter(goal ->
                            lines.get(0).equals(FORMAT) && List.of(DONE, BEGUN).contains(lastLine))
                    .map(goal -> new ClusterMoveRecord(goal, lastLine.equals(DONE)))
                    .orElseThrow(() -> new IOException("the file is corrupt or was written by a newer release")));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read " + file + " (" + e.getMessage()
                            + "): delete it (the last move can then no longer be reversed with --reverse); nothing"
                            + " was changed",
                    e);
        }
    }

    /** Replaces the file atomically. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of(FORMAT));
        lines.addAll(goal.toLines());
        lines.add(done ? DONE : BEGUN);
        Files.createDirectories(file.toAbsolutePath().getParent());
        AtomicFile.write(file, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8), false);
    }
}
