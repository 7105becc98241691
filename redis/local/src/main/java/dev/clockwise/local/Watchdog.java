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
 * A shell process that owns a temporary directory and optionally runs a program in it. When its standard input closes,
 * it kills the program and deletes the directory.
 *
 * <p>Only this JVM holds the other end of that pipe, so cleanup also happens after {@code kill -9}, when shutdown hooks
 * do not run.
 */
public final class Watchdog implements AutoCloseable {
    /**
     * The watchdog's shell script. It creates the directory itself, so that the directory cannot leak, and then prints
     * an empty line to signal success.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM PIPE
            PATH=/usr/bin:/bin:$PATH
            directory=$1
            shift
            mkdir -m 700 "$directory" || exit
            trap 'rm -rf "$directory"' EXIT
            echo
            if [ $# = 0 ]; then read -r _; exit; fi
            exec 3<&0
            (cd "$directory" && exec "$@") 3<&- &
            program=$!
            (read -r _; kill -9 $program) <&3 &
            exec 2>/dev/null
            wait $program
            status=$?
            kill -9 $!
            wait
            exit $status
            """;

    /**
     * The program that starts the watchdog in a new session, so that Ctrl-C does not reach it. Not available on macOS.
     */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    private final Process shell;

    /** Creates the directory and runs the command in it. If the command is empty, only the directory is managed. */
    Watchdog(String prefix, List<String> command) throws IOException {
        if (!Files.isExecutable(Path.of("/bin/sh"))) {
            throw new IOException(
                    "local Redis servers require /bin/sh: use Linux, macOS or WSL, or provide your own servers");
        }
        directory = Path.of(System.getProperty("java.io.tmpdir"), prefix + Long.toUnsignedString(RANDOM.nextLong(), 36))
                .toAbsolutePath();
        List<String> arguments = new ArrayList<>();
        if (Files.isExecutable(SETSID)) {
            arguments.add(SETSID.toString());
        }
        arguments.addAll(List.of("/bin/sh", "-c", "eval \"$WATCHDOG\"", "clockwise-watchdog", directory.toString()));
        arguments.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
        builder.environment().put("WATCHDOG", SCRIPT); // As an argument, the script would clutter ps output.
        builder.environment().put("LC_ALL", "C"); // Redis fails to start if the locale is not installed.
        shell = builder.start();
        int first = output().read();
        if (first != '\n') {
            close();
            String errorOutput =
                    first < 0 ? "" : (char) first + new String(output().readAllBytes(), StandardCharsets.UTF_8);
            throw new IOException("could not create a temporary directory (" + errorOutput.strip()
                    + "): set java.io.tmpdir to a writable directory");
        }
    }

    /**
     * Creates a temporary directory that is deleted on {@link #close} or when the JVM exits, even if it is killed.
     *
     * @param prefix the prefix of the directory name
     * @return the watchdog for the directory
     * @throws IOException if the directory cannot be created
     */
    public static Watchdog forDirectory(String prefix) throws IOException {
        return new Watchdog(prefix, List.of());
    }

    /**
     * Returns the directory, which only the current user can access.
     *
     * @return the path
     */
    public Path directory() {
        return directory;
    }

    /** Returns the program's output. It must be consumed, or the program will block. */
    InputStream output() {
        return shell.getInputStream();
    }

    /** Returns a future that completes once the program has exited and the directory is deleted. */
    CompletableFuture<?> onExit() {
        return shell.onExit();
    }

    /** Waits for the program to exit and returns its exit code. */
    int exitCode() {
        return shell.onExit().join().exitValue();
    }

    /** Kills the program and waits, uninterruptibly, until cleanup is complete. */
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
