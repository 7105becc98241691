package dev.clockwise.cli.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the temporary folders in which other processes of this user announce themselves. */
public final class PrivateFolders {

    private PrivateFolders() {}

    /** Returns the text of a file in each folder whose name has this prefix, by folder. */
    public static Map<Path, String> read(String prefix, String file) {
        Map<Path, String> texts = new TreeMap<>();
        try (DirectoryStream<Path> folders =
                Files.newDirectoryStream(Path.of(System.getProperty("java.io.tmpdir")), prefix + "*")) {
            for (Path folder : folders) {
                readIfOwn(folder, file).ifPresent(text -> texts.put(folder, text));
            }
        } catch (IOException ignored) {
            // Without a temporary folder, no process can have announced itself.
        }
        return texts;
    }

    /** Any user can create a folder of such a name, so it must have the owner that our own files get. */
    private static Optional<String> readIfOwn(Path folder, String file) {
        try {
            Path own = Files.createTempFile("clockwise-", "");
            try {
                return Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                        ? Optional.of(Files.readString(folder.resolve(file)))
                        : Optional.empty();
            } finally {
                Files.delete(own);
            }
        } catch (IOException justEnded) {
            return Optional.empty();
        }
    }
}
