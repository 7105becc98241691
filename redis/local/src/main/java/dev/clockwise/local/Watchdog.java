package dev.clockwise.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A shell that owns a private folder, and perhaps a program in it. It removes both when its standard input ends.
 *
 * <p>Only this JVM holds the other end of that pipe. So the input also ends after {@code kill -9}, when no shutdown hook runs.
 */
public final class Watchdog implements AutoCloseable {
    /* The shell makes the folder itself, so the folder is never without a guard. It prints an empty line when it has. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM PIPE
            PATH=/usr/bin:/bin:$PATH
            folder=$1
            shift
            mkdir -m 700 "$folder" || exit
            trap 'rm -rf "$folder"' EXIT
            echo
            if [ $# = 0 ]; then read -r _; exit; fi
            exec 3<&0
            (cd "$folder" && exec "$@") 3<&- &
            program=$!
            (read -r _; kill -9 $program) <&3 &
            exec 2>/dev/null
            wait $program
            status=$?
            kill -9 $!
            wait
            exit $status
            """;

    /* A session of its own keeps Ctrl-C from the program, which then serves until it is closed. macOS has no setsid. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final SecureRandom NAMES = new SecureRandom();

    private final Path folder;
    private final Process shell;

    /** Makes the folder and runs the command in it. With an empty command, it guards only the folder. */
    Watchdog(String prefix, List<String> command) throws IOException {
        if (!Files.isExecutable(Path.of("/bin/sh"))) {
            throw new IOException(
                    "local Redis servers need /bin/sh: use Linux, macOS or WSL, or name servers of your own");
        }
        folder = Path.of(System.getProperty("java.io.tmpdir"), prefix + Long.toUnsignedString(NAMES.nextLong(), 36))
                .toAbsolutePath();
        List<String> words = new ArrayList<>();
        if (Files.isExecutable(SETSID)) {
            words.add(SETSID.toString());
        }
        words.addAll(List.of("/bin/sh", "-c", "eval \"$WATCHDOG\"", "clockwise-watchdog", folder.toString()));
        words.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("WATCHDOG", SCRIPT); // As an argument, it would fill the list of processes.
        builder.environment().put("LC_ALL", "C"); // Redis refuses a locale that is not installed.
        shell = builder.start();
        int first = output().read();
        if (first != '\n') {
            close();
            String said = first < 0 ? "" : (char) first + new String(output().readAllBytes(), StandardCharsets.UTF_8);
            throw new IOException(
                    "no folder for Redis (" + said.strip() + "): set java.io.tmpdir to a writable folder");
        }
    }

    /**
     * Makes a temporary folder. It goes at {@link #close}, or when this JVM ends in any way.
     *
     * @param prefix how its name begins
     * @return its guard
     * @throws IOException when the folder cannot be made
     */
    public static Watchdog ofFolder(String prefix) throws IOException {
        return new Watchdog(prefix, List.of());
    }

    /**
     * The folder, which only this user can enter.
     *
     * @return its path
     */
    public Path folder() {
        return folder;
    }

    /** What the program prints. Somebody must read it, or the program stalls. */
    InputStream output() {
        return shell.getInputStream();
    }

    /** Completes when the program and the folder are gone. */
    CompletableFuture<?> onExit() {
        return shell.onExit();
    }

    /** Waits for the program's end, and gives its exit code. */
    int exitCode() {
        return shell.onExit().join().exitValue();
    }

    /** Kills the program, and waits until it and the folder are gone. An interrupt does not end the wait. */
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        shell.onExit().join();
    }
}
