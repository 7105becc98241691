package dev.clockwise.topology.internal.file;

import dev.clockwise.topology.internal.document.DocumentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * File metadata used to detect changes without reading the file. Symbolic links are followed.
 *
 * @param fileKey the file's identity, such as its inode, or null if the system has none
 * @param problem why the file is unavailable, or null if it is available
 */
record FileStamp(
        @Nullable FileTime modified,
        long size,
        @Nullable Object fileKey,
        @Nullable String problem) {

    private static final String SPECIAL_FILE = "a pipe or a device";

    /**
     * A sub-millisecond value in the modification time that marks a file as completely written. Any later write clears
     * it.
     */
    private static final int COMPLETE_MARKER_NANOS = 314_159;

    /**
     * Marks a file as completely written, so readers need not wait for it to stop changing. File systems with coarse
     * timestamps lose the marker.
     */
    static void markComplete(Path file) {
        try {
            Files.setLastModifiedTime(
                    file,
                    FileTime.from(
                            Instant.ofEpochMilli(System.currentTimeMillis()).plusNanos(COMPLETE_MARKER_NANOS)));
        } catch (IOException e) {
            // Without the marker, readers just wait until the file stops changing.
        }
    }

    /**
     * Returns whether Clockwise wrote the file atomically and it has not been modified since. The marker of an empty file
     * does not count, because a truncation changes the size before the modification time.
     */
    boolean isMarkedComplete() {
        return size > 0 && modified != null && modified.to(TimeUnit.NANOSECONDS) % 1_000_000 == COMPLETE_MARKER_NANOS;
    }

    static FileStamp of(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (attributes.isOther()) {
                return new FileStamp(null, 0, attributes.fileKey(), SPECIAL_FILE);
            }
            return new FileStamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey(), null);
        } catch (IOException e) {
            return new FileStamp(null, 0, null, DocumentFile.reason(e));
        }
    }

    /** Returns whether the path is a pipe or device, where a read could block forever. */
    boolean isSpecialFile() {
        return SPECIAL_FILE.equals(problem);
    }
}
