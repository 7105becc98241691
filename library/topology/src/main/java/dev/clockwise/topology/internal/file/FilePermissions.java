package dev.clockwise.topology.internal.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Copies POSIX permissions and ownership between files. Thread-safe. */
final class FilePermissions {

    private FilePermissions() {}

    /**
     * Copies the permissions of {@code from}, and its owner and group if permitted, to {@code to}, which must not be a
     * link. Does nothing on non-POSIX file systems or if {@code from} does not exist. A directory also gets execute
     * permission for everyone who can read {@code from}, and full access for its owner.
     *
     * @throws IOException if the permissions cannot be read or set
     */
    static void copy(Path from, Path to) throws IOException {
        PosixFileAttributeView source = Files.getFileAttributeView(from, PosixFileAttributeView.class);
        PosixFileAttributeView target =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (source == null || target == null || Files.notExists(from)) {
            return;
        }
        PosixFileAttributes attributes = source.readAttributes();
        try {
            target.setGroup(attributes.group());
            target.setOwner(attributes.owner());
        } catch (FileSystemException e) {
            // Only the superuser can change the owner. Still set the permissions, which matter more.
        }
        String permissions = PosixFilePermissions.toString(attributes.permissions());
        target.setPermissions(PosixFilePermissions.fromString(
                Files.isDirectory(to) ? "rwx" + permissions.substring(3).replaceAll("r(.).", "r$1x") : permissions));
    }
}
