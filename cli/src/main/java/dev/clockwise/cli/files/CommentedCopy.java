package dev.clockwise.cli.files;

import dev.clockwise.topology.document.DocumentFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A topology file loses its comments when it is rewritten. This keeps the old text beside it. */
public final class CommentedCopy {

    private static final Pattern COMMENT = Pattern.compile("(^|[\\s\\h])#");

    private CommentedCopy() {}

    /** Keeps a text with comments in a new file that only the user can read. It never replaces a file or follows a link. */
    public static @Nullable Path of(Path file, long version) throws IOException {
        byte[] text = DocumentFile.read(file);
        if (!COMMENT.matcher(DocumentFile.text(text, file.toString())).find()) {
            return null;
        }
        String name = file.getFileName() + ".version-" + version;
        Path copy = Files.write(Files.createTempFile(file.resolveSibling("."), name + "-", ""), text);
        try {
            return Files.move(copy, file.resolveSibling(name));
        } catch (FileAlreadyExistsException e) {
            return copy;
        }
    }
}
