package dev.clockwise.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.server.admin.status.RouterLoad;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotReportTest {

    private static final Instant START = Instant.EPOCH;
    private static final String DIGEST = "d";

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
    void routerLoadsAreSummed() {
        HotReport report = HotReport.of(
                List.of(router(0, 0, 100), router(0, 0, 0), router(0, 0, 900)),
                List.of(router(2, 4000, 2100), router(1, 2000, 2000), router(1, 2000, 5)));
        // The rates add up to 4,000 + 2,000 + 2,000. The sent rate is (2,100 - 100) / 2 s + 2,000 / 1 s. The third
        // router's counter has decreased, which indicates a restart.
        assertThat(report.nodes())
                .as("a router that has restarted adds nothing to what was sent")
                .containsExactly(new HotReport.NodeLoad("a", 8000, 3000));
    }

    @Test
    void keysAreMergedByDigest() {
        BusyKey read = cachedKeyWithHiddenName(3000, START.plusSeconds(1));
        BusyKey written = writtenKey("k", 1000, START);

        HotReport report = HotReport.of(
                List.of(router(0, 0, 0), router(0, 0, 0), router(0, 0, 0)),
                List.of(router(2, 4000, 0, read), router(1, 2000, 0, written), router(1, 2000, 0)));

        assertThat(report.hotKeys()).singleElement().satisfies(merged -> {
            assertThat(merged.key())
                    .as("the name from the router that shows it")
                    .isEqualTo("k");
            assertThat(merged.keyBase64()).isNull();
            assertThat(merged.keyLength()).isEqualTo(1);
            assertThat(merged.digest()).isEqualTo(DIGEST);
            assertThat(merged.node()).isEqualTo("a");
            assertThat(merged.readsPerSecond()).isEqualTo(3000);
            assertThat(merged.writesPerSecond()).isEqualTo(1000);
            assertThat(merged.commandsPerSecond()).isEqualTo(4000);
            assertThat(merged.partOfNode()).as("4,000 of 8,000 commands").isEqualTo(0.5);
            assertThat(merged.hotSince()).as("the earliest time").isEqualTo(START);
            assertThat(merged.remedy()).isEqualTo(BusyKey.SUB_KEYS);
            assertThat(merged.cached()).isTrue();
        });
    }

    private static BusyKey cachedKeyWithHiddenName(double reads, Instant hotSince) {
        double partOfNode = 0.75;
        return new BusyKey(
                null, null, null, DIGEST, "a", reads, reads, 0, partOfNode, hotSince, BusyKey.NEAR_CACHE, true);
    }

    private static BusyKey writtenKey(String name, double writes, Instant hotSince) {
        double partOfNode = 0.5;
        long length = name.length();
        return new BusyKey(
                name, null, length, DIGEST, "a", writes, 0, writes, partOfNode, hotSince, BusyKey.SUB_KEYS, false);
    }
}
