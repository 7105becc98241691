package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Sends signals to a child process and its descendants. The methods also complete in an interrupted thread. */
public record ProcessTree(Process root) {

    /** Sends SIGSTOP to all processes, starting with the root so that it cannot create more. */
    public void pause() {
        signalRoot("STOP");
        signal("STOP", descendants());
    }

    /** Sends SIGCONT to all processes. */
    public void resume() {
        signal("CONT", descendants());
        signalRoot("CONT");
    }

    /** Sends SIGKILL to all processes, and waits for them to exit. None of them can react to another's exit. */
    public void kill() {
        pause();
        List<ProcessHandle> descendants = descendants();
        descendants.forEach(ProcessHandle::destroyForcibly);
        root.toHandle().destroyForcibly(); // Process.destroyForcibly would discard unread output
        root.onExit().join();
        boolean interrupted = Thread.interrupted();
        try {
            Waits.until(() -> descendants.stream().allMatch(ProcessTree::hasExited));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void signalRoot(String name) {
        if (root.isAlive()) {
            signal(name, List.of(root.toHandle()));
        }
    }

    private List<ProcessHandle> descendants() {
        return root.isAlive() ? root.descendants().toList() : List.of();
    }

    /** Ignores the exit code of {@code kill}, because a process may have exited since it was listed. */
    private static void signal(String name, List<ProcessHandle> processes) {
        if (processes.isEmpty()) {
            return;
        }
        String pids =
                processes.stream().map(process -> String.valueOf(process.pid())).collect(Collectors.joining(" "));
        try {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + pids)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An orphan remains a zombie, which Java reports as alive, if the container's first process does not reap it. */
    private static boolean hasExited(ProcessHandle process) {
        try {
            return !process.isAlive()
                    || Files.readString(Path.of("/proc/" + process.pid() + "/status"), ISO_8859_1)
                            .contains("State:\tZ");
        } catch (IOException noProcFile) {
            return !process.isAlive();
        }
    }
}
