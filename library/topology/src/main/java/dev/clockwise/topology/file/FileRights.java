package dev.clockwise.topology.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Who may do what with a file. Stateless, so thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class FileRights {

    private FileRights() {}

    /**
     * Gives {@code to}, which is no link, the permissions of {@code from}, and its owner and group where this process may.
     * Does nothing where the file system knows no such rights, or {@code from} is missing. A folder can be entered
     * by all who can read {@code from}.
     *
     * @throws IOException if the rights of one cannot be read, or those of the other not be set
     */
    public static void copy(Path from, Path to) throws IOException {
        PosixFileAttributeView source = Files.getFileAttributeView(from, PosixFileAttributeView.class);
        PosixFileAttributeView target =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (source == null || target == null || Files.notExists(from)) {
            return;
        }
        PosixFileAttributes wanted = source.readAttributes();
        try {
            target.setGroup(wanted.group());
            target.setOwner(wanted.owner());
        } catch (FileSystemException e) {
            // Only the superuser may give a file away; the permissions below matter more.
        }
        String rights = PosixFilePermissions.toString(wanted.permissions());
        target.setPermissions(PosixFilePermissions.fromString(
                Files.isDirectory(to) ? "rwx" + rights.substring(3).replaceAll("r(.).", "r$1x") : rights));
    }
}
