package dev.clockwise.router.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Observes with Flight Recorder which files and directories are synced to the disk. */
public final class SyncedFiles {

    /** An action that writes files. */
    public interface Action {
        /** Runs the action. */
        void run() throws IOException;
    }

    private SyncedFiles() {}

    /** Returns the paths in a directory, including itself, that an action syncs, in order and as they were opened. */
    public static List<Path> during(Path directory, Action action) throws IOException {
        Path events = Files.createTempFile("synced-files", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            action.run();
            recording.stop();
            recording.dump(events);
            return RecordingFile.readAllEvents(events).stream()
                    .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                    .map(event -> Path.of(event.getString("path")).normalize())
                    .filter(path -> path.startsWith(directory))
                    .toList();
        } finally {
            Files.delete(events);
        }
    }
}
