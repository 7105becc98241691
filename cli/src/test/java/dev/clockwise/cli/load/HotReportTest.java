package dev.clockwise.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.server.admin.status.RouterLoad;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotReportTest {

    private static final Instant START = Instant.EPOCH;

    private static RouterLoad router(int second, double rate, long sent, BusyKey... keys) {
        return new RouterLoad(
                "cache",
                START.plusSeconds(second),
                true,
                "shown",
                false,
                List.of(new RouterLoad.NodeLoad("a", rate, sent)),
                List.of(keys));
    }

    @Test
    void routerLoadsAreSummedAndKeysAreMergedByDigest() {
        BusyKey readKey =
                new BusyKey(null, null, null, "d", "a", 3000, 3000, 0, 0.75, START.plusSeconds(1), "near-cache", true);
        BusyKey writtenKey = new BusyKey("k", null, 1L, "d", "a", 1000, 0, 1000, 0.5, START, "sub-keys", false);
        HotReport report = HotReport.of(
                List.of(router(0, 0, 100), router(0, 0, 0), router(0, 0, 900)),
                List.of(router(2, 4000, 2100, readKey), router(1, 2000, 2000, writtenKey), router(1, 2000, 5)));
        // The rates add up to 4,000 + 2,000 + 2,000. The sent rate is (2,100 - 100) / 2 s + 2,000 / 1 s. The third
        // router's counter has decreased, which indicates a restart.
        assertThat(report.nodes())
                .as("a router that has restarted adds nothing to what was sent")
                .containsExactly(new HotReport.NodeLoad("a", 8000, 3000));
        assertThat(report.hotKeys())
                .singleElement()
                .usingRecursiveComparison()
                .isEqualTo(new BusyKey("k", null, 1L, "d", "a", 4000, 3000, 1000, 0.5, START, "sub-keys", true));
    }
}
