package dev.clockwise.testkit.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The time that this JVM and its child processes have used. Only Linux reports that of the children. It loses the time
 * of a process whose parent was killed first.
 *
 * @param childrenCpu includes the children's descendants, whether they are running or have exited
 */
record ResourceUsage(Duration wall, Duration ownCpu, Duration childrenCpu) {

    private static final Duration CLOCK_TICK = Duration.ofMillis(10);

    // The fields of /proc/PID/stat, numbered as in proc(5).
    private static final int FIRST_FIELD_AFTER_NAME = 3;
    private static final int USER_TIME = 14;
    private static final int CHILDREN_USER_TIME = 16;
    private static final int CHILDREN_SYSTEM_TIME = 17;

    static ResourceUsage now() {
        ProcessHandle self = ProcessHandle.current();
        long childTicks = sumTicks(self, CHILDREN_USER_TIME)
                + self.descendants()
                        .mapToLong(child -> sumTicks(child, USER_TIME))
                        .sum();
        return new ResourceUsage(
                Duration.ofNanos(System.nanoTime()),
                self.info().totalCpuDuration().orElse(Duration.ZERO),
                CLOCK_TICK.multipliedBy(childTicks));
    }

    ResourceUsage since(ResourceUsage earlier) {
        Duration children = childrenCpu.minus(earlier.childrenCpu);
        return new ResourceUsage(
                wall.minus(earlier.wall),
                ownCpu.minus(earlier.ownCpu),
                children.isNegative() ? Duration.ZERO : children);
    }

    /** Adds up a process's CPU times, from the given field to the last one. */
    private static long sumTicks(ProcessHandle process, int firstField) {
        String stat;
        try {
            stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
        } catch (IOException exitedOrNotLinux) {
            return 0;
        }
        String[] fields = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1);
        long ticks = 0;
        for (int field = firstField; field <= CHILDREN_SYSTEM_TIME; field++) {
            ticks += Long.parseLong(fields[field - FIRST_FIELD_AFTER_NAME]);
        }
        return ticks;
    }
}
