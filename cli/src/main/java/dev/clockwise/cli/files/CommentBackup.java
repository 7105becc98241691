package dev.clockwise.cli.files;

import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.document.DocumentText;
import dev.clockwise.topology.internal.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Backs up a topology file that contains comments, because rewriting the file discards them. */
public final class CommentBackup {

    private static final Pattern COMMENT = Pattern.compile("(^|[\\s\\h])#");

    private CommentBackup() {}

    /**
     * Copies the file to a new file in the same directory, readable only by the current user. Never overwrites a file
     * or writes through a symbolic link.
     *
     * @return the backup, or null if the file has no comments
     */
    public static @Nullable Path create(Path file, long version) throws IOException {
        byte[] text = DocumentFile.read(file);
        if (!COMMENT.matcher(DocumentText.decode(text, file.toString())).find()) {
            return null;
        }
        String name = file.getFileName() + ".version-" + version;
        Path backup = Files.exists(file.resolveSibling(name), LinkOption.NOFOLLOW_LINKS)
                ? Files.createTempFile(file.resolveSibling("."), name + "-", "")
                : file.resolveSibling(name);
        AtomicFile.write(backup, text, true);
        return backup;
    }
}
