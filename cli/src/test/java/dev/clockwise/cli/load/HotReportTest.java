package dev.clockwise.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HotReportTest {

    private static final Instant START = Instant.EPOCH;

    private static RouterLoad router(int second, double rate, double sent, BusyKey... keys) {
        return new RouterLoad(START.plusSeconds(second), Map.of("a", rate), Map.of("a", sent), List.of(keys));
    }

    @Test
    void routersAreAddedUpByDigest() {
        BusyKey read = new BusyKey(null, 0, "d", "a", 3000, 0, 0.75, START.plusSeconds(1), "near-cache", true);
        BusyKey written = new BusyKey(new byte[] {'k'}, 1, "d", "a", 0, 1000, 0.5, START, "sub-keys", false);
        HotReport report = HotReport.of(
                List.of(router(0, 0, 100), router(0, 0, 0), router(0, 0, 900)),
                List.of(router(2, 4000, 2100, read), router(1, 2000, 2000, written), router(1, 2000, 5)));
        assertThat(report.nodes())
                .as("a router that has restarted adds nothing to what was sent")
                .containsExactly(new HotReport.NodeLoad("a", 8000, 3000));
        assertThat(report.hotKeys())
                .singleElement()
                .usingRecursiveComparison()
                .isEqualTo(new BusyKey(new byte[] {'k'}, 1, "d", "a", 3000, 1000, 0.5, START, "sub-keys", true));
    }
}
