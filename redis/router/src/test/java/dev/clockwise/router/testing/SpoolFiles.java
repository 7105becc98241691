package dev.clockwise.router.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the spool files of a process, which have no name in their directory. Works only on Linux. */
public final class SpoolFiles {

    private SpoolFiles() {}

    /** Returns a path under /proc for each spool file in or below a directory that the process has open. */
    public static List<Path> openBy(ProcessHandle process, Path directory) throws IOException {
        Path realDirectory = directory.toRealPath();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
            return descriptors
                    .filter(descriptor -> isSpool(descriptor, realDirectory))
                    .toList();
        }
    }

    private static boolean isSpool(Path descriptor, Path directory) {
        try {
            Path target = Files.readSymbolicLink(descriptor);
            return target.startsWith(directory) && target.toString().contains("/clockwise-spool-");
        } catch (IOException alreadyClosed) {
            return false;
        }
    }
}
