package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The memory use of a process, as reported by Linux.
 *
 * @param residentBytes the current resident set size
 * @param peakBytes the peak resident set size
 */
public record ProcessMemory(long residentBytes, long peakBytes) {

    /**
     * Reads the current memory use of a running process.
     *
     * @throws IOException if the process has exited or the system is not Linux
     */
    public static ProcessMemory of(ProcessHandle process) throws IOException {
        long resident = -1;
        long peak = -1;
        for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                resident = parseBytes(line);
            } else if (line.startsWith("VmHWM:")) {
                peak = parseBytes(line);
            }
        }
        if (resident < 0 || peak < 0) {
            throw new IOException("process " + process.pid() + " reports no memory use; it has probably exited");
        }
        return new ProcessMemory(resident, peak);
    }

    private static long parseBytes(String line) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
    }
}
