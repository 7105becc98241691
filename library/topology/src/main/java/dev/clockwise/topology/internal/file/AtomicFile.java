package dev.clockwise.topology.internal.file;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.internal.document.DocumentFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Writes a temporary file beside its target and renames it, so that readers see either the old or the new content, even
 * after a power loss. Not thread-safe.
 */
public final class AtomicFile implements AutoCloseable {

    private static final String SUFFIX = ".tmp";

    private final Path target;
    private final Path temporary;
    private final FileChannel channel;
    private final OutputStream out;

    /**
     * Creates the temporary file.
     *
     * @param target the real path; a symbolic link would itself be replaced
     * @param ownerOnly whether only the owner gets access, instead of everyone whom the umask allows
     */
    public AtomicFile(Path target, boolean ownerOnly) throws IOException {
        this.target = target;
        temporary = ownerOnly
                        || !target.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createTempFile(directoryOf(target), prefix(target), SUFFIX)
                : Files.createTempFile(
                        directoryOf(target),
                        prefix(target),
                        SUFFIX,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw-rw-")));
        channel = FileChannel.open(temporary, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
    }

    /** Creates or replaces a file with the given content. A replaced file keeps its permissions. */
    public static void write(Path target, byte[] content, boolean ownerOnly) throws IOException {
        try (AtomicFile file = new AtomicFile(target, ownerOnly)) {
            file.out().write(content);
            file.commit();
        }
    }

    /** Returns the stream for the new content, which the caller does not close. */
    public OutputStream out() {
        return out;
    }

    /**
     * Syncs the content and renames the file. A replaced file keeps its permissions and, if possible, its owner and group.
     *
     * @throws IOException if the target is unchanged
     */
    public void commit() throws IOException {
        finish(target);
        rename();
        try {
            syncDirectory();
        } catch (IOException unsupported) {
            // After a power loss, the target still has either its old or its new content.
        }
    }

    /**
     * Replaces a file of a {@link FileStore}, whose {@link LockFile} the caller holds, and deletes the temporary files of
     * writers that have crashed.
     *
     * @param permissionsSource the file to copy permissions from; if it does not exist, only the owner gets access
     * @return the stamp of the new file
     * @throws IOException if the target is unchanged
     * @throws DocumentException if the file was replaced but the change may not be durable
     */
    static FileStamp replaceLocked(Path target, byte[] content, Path permissionsSource) throws IOException {
        deleteLeftovers(target);
        try (AtomicFile file = new AtomicFile(target, true)) {
            file.out.write(content);
            file.finish(permissionsSource);
            FileStamp stamp = FileStamp.of(file.temporary);
            file.rename();
            try {
                file.syncDirectory();
            } catch (IOException e) {
                throw new DocumentException(
                        target.toString(),
                        "was replaced, but the change may be lost if the system crashes now: " + DocumentFile.reason(e),
                        e);
            }
            return stamp;
        }
    }

    private void finish(Path permissionsSource) throws IOException {
        out.flush();
        channel.force(true);
        channel.close();
        FileStamp.markComplete(temporary);
        FilePermissions.copy(permissionsSource, temporary);
    }

    private void rename() throws IOException {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes the rename durable, on systems that allow opening a directory. */
    private void syncDirectory() throws IOException {
        FileChannel directory;
        try {
            directory = FileChannel.open(directoryOf(target), StandardOpenOption.READ);
        } catch (IOException unsupported) {
            return;
        }
        try (directory) {
            directory.force(true);
        }
    }

    private static void deleteLeftovers(Path target) throws IOException {
        Pattern leftover = Pattern.compile(Pattern.quote(prefix(target)) + "[0-9]+" + Pattern.quote(SUFFIX));
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(
                directoryOf(target),
                path -> leftover.matcher(path.getFileName().toString()).matches())) {
            for (Path path : leftovers) {
                Files.deleteIfExists(path);
            }
        }
    }

    private static Path directoryOf(Path target) {
        return Objects.requireNonNull(target.toAbsolutePath().getParent(), "a file must have a directory");
    }

    private static String prefix(Path target) {
        return "." + target.getFileName() + ".";
    }

    /** Discards the content unless it was committed. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(temporary);
    }
}
