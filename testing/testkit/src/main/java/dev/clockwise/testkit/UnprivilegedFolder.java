package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A temporary working directory for programs that refuse to run as root. Under root, they run as {@code nobody}. */
final class UnprivilegedFolder implements AutoCloseable {
    private static final int NOBODY = 65534;

    private final List<String> commandPrefix;
    private final TemporaryFolder folder;

    UnprivilegedFolder(Path parent, String purpose) throws IOException {
        boolean isRoot = "root".equals(System.getProperty("user.name"));
        // Unlike su and runuser, setpriv replaces itself with the program, so signals reach the program.
        commandPrefix = isRoot
                ? List.of(
                        Peer.named("setpriv").require().toString(),
                        "--reuid=" + NOBODY,
                        "--regid=" + NOBODY,
                        "--clear-groups")
                : List.of();
        folder = TemporaryFolder.createIn(parent, purpose);
        if (isRoot) {
            Files.setAttribute(folder.path(), "unix:uid", NOBODY);
        }
    }

    /** Writes a file that the programs can read, whatever the umask is. Other users cannot enter the directory. */
    static Path writeReadable(Path file, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(file, content), PosixFilePermissions.fromString("rw-r--r--"));
    }

    Path path() {
        return folder.path();
    }

    /** Prepares to run a command in this directory, without the environment variables that configure databases. */
    ProcessBuilder processBuilder(List<String> command) {
        List<String> prefixed = new ArrayList<>(commandPrefix);
        prefixed.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(prefixed).directory(path().toFile());
        builder.environment().keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH"));
        return builder;
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
