package dev.clockwise.cli.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.server.RouterSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The last move of a cluster that this user has begun, in a file of the state folder. It has no login.
 *
 * @param goal where the slots were, and where they are wanted
 * @param done whether the move has reached that
 */
record ClusterRecord(SlotGoal goal, boolean done) {
    private static final String FORMAT = "clockwise cluster move 1";
    private static final String DONE = "done";
    private static final String BEGUN = "begun";

    /** The file for a cluster, which is told by the hosts in its name. */
    static Path file(TopologyName cluster) {
        Path folder = RouterSources.stateFolder();
        List<String> hosts = ClusterAddress.parse(cluster.withSecrets()).seeds().stream()
                .sorted()
                .toList();
        return folder.resolve(
                "cluster-" + UUID.nameUUIDFromBytes(String.join(",", hosts).getBytes(UTF_8)) + ".move");
    }

    static Optional<ClusterRecord> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(file);
            String last = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
            return Optional.of(SlotGoal.parse(lines)
                    .filter(goal ->
                            lines.get(0).equals(FORMAT) && List.of(DONE, BEGUN).contains(last))
                    .map(goal -> new ClusterRecord(goal, last.equals(DONE)))
                    .orElseThrow(() -> new IOException("it is damaged, or of a newer release")));
        } catch (IOException e) {
            throw new Fault(
                    file + " cannot be read (" + e.getMessage()
                            + "): delete it, which only --reverse will miss; nothing was changed",
                    e);
        }
    }

    /** Replaces the file in one step. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of(FORMAT));
        lines.addAll(goal.lines());
        lines.add(done ? DONE : BEGUN);
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path draft = Files.write(
                Path.of(file + ".new"),
                lines,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
