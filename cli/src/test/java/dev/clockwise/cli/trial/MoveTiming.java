package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * The measurements of one resharding command.
 *
 * @param commandTime from the start of the command to its exit
 * @param moveTime the move alone, including the deletion of moved keys from their sources
 * @param serverCpuSeconds the CPU time that all servers used during the command
 */
record MoveTiming(
        long movedKeys, LatencyProbe.Interval commandTime, LatencyProbe.Interval moveTime, double serverCpuSeconds) {

    /**
     * Measures a command that moves keys to or from the fifth server, and asserts that the total key count is
     * unchanged.
     *
     * @param command blocks until the move is complete, and returns the interval of the move alone
     */
    static MoveTiming measure(Deployment deployment, Callable<LatencyProbe.Interval> command) throws Exception {
        long totalBefore = totalKeyCount(deployment);
        long fifthServerKeysBefore = deployment.keyCount(4);
        double cpuSecondsBefore = totalServerCpuSeconds(deployment);
        long startNanos = System.nanoTime();
        LatencyProbe.Interval moveTime = command.call();
        LatencyProbe.Interval commandTime = new LatencyProbe.Interval(startNanos, System.nanoTime());
        assertThat(totalKeyCount(deployment)).as("keys after %s", deployment).isEqualTo(totalBefore);
        return new MoveTiming(
                Math.abs(deployment.keyCount(4) - fifthServerKeysBefore),
                commandTime,
                moveTime,
                totalServerCpuSeconds(deployment) - cpuSecondsBefore);
    }

    private static long totalKeyCount(Deployment deployment) throws IOException {
        long total = 0;
        for (int server = 0; server < deployment.servers.size(); server++) {
            total += deployment.keyCount(server);
        }
        return total;
    }

    private static double totalServerCpuSeconds(Deployment deployment) {
        return deployment.servers.stream()
                        .mapToLong(server -> server.process()
                                .info()
                                .totalCpuDuration()
                                .orElse(Duration.ZERO)
                                .toMillis())
                        .sum()
                / 1e3;
    }

    double commandKeysPerSecond() {
        return movedKeys / commandTime.seconds();
    }

    double moveKeysPerSecond() {
        return movedKeys / moveTime.seconds();
    }
}
