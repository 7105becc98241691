package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * One command that moved keys.
 *
 * @param whole from its start to its exit
 * @param own the move itself, with the deletes
 * @param serverSeconds the processor time of the five servers, for the whole command
 */
record Timing(long keys, Probe.Span whole, Probe.Span own, double serverSeconds) {

    /** Runs a command that fills or empties the fifth server. All servers together must keep their number of keys.
     * @param command ends when the work is done, and returns when the move itself ran */
    static Timing of(Site site, Callable<Probe.Span> command) throws Exception {
        long keys = allKeys(site);
        long atFifth = site.keysAt(4);
        double used = serverSeconds(site);
        long start = System.nanoTime();
        Probe.Span own = command.call();
        Probe.Span whole = new Probe.Span(start, System.nanoTime());
        assertThat(allKeys(site)).as("keys after %s", site).isEqualTo(keys);
        return new Timing(Math.abs(site.keysAt(4) - atFifth), whole, own, serverSeconds(site) - used);
    }

    private static long allKeys(Site site) throws IOException {
        long keys = 0;
        for (int server = 0; server < site.servers.size(); server++) {
            keys += site.keysAt(server);
        }
        return keys;
    }

    private static double serverSeconds(Site site) {
        return site.servers.stream()
                        .mapToLong(server -> server.process()
                                .info()
                                .totalCpuDuration()
                                .orElse(Duration.ZERO)
                                .toMillis())
                        .sum()
                / 1e3;
    }

    double wholeRate() {
        return keys / whole.seconds();
    }

    double ownRate() {
        return keys / own.seconds();
    }
}
