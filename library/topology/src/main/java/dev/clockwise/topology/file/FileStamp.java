package dev.clockwise.topology.file;

import dev.clockwise.topology.document.DocumentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What shows, without reading it, that a file has changed. Links are followed.
 *
 * @param key what distinguishes one file from another of the same name, such as the inode; null where the system has none
 * @param problem why there is no file to be seen; null where there is one
 */
record FileStamp(
        @Nullable FileTime modified,
        long size,
        @Nullable Object key,
        @Nullable String problem) {

    private static final String NO_FILE = "a pipe or a device";

    /** The last six digits of the nanoseconds in the time of a whole file. Any write into the file ends this mark. */
    private static final int WHOLE = 314_159;

    /** Informs readers that they need not wait for more bytes. A file system with coarse times loses the mark. */
    static void markWhole(Path file) {
        try {
            Files.setLastModifiedTime(
                    file,
                    FileTime.from(
                            Instant.ofEpochMilli(System.currentTimeMillis()).plusNanos(WHOLE)));
        } catch (IOException e) {
            // Readers then wait until the file is at rest.
        }
    }

    /** Whether Clockwise wrote the file in one step, and nobody has written into it since. */
    boolean isWhole() {
        return modified != null && modified.to(TimeUnit.NANOSECONDS) % 1_000_000 == WHOLE;
    }

    static FileStamp of(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (attributes.isOther()) {
                return new FileStamp(null, 0, attributes.fileKey(), NO_FILE);
            }
            return new FileStamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey(), null);
        } catch (IOException e) {
            return new FileStamp(null, 0, null, DocumentFile.reason(e));
        }
    }

    /** Whether there is a pipe or a device, from which nothing may ever come. */
    boolean isNoFile() {
        return NO_FILE.equals(problem);
    }
}
