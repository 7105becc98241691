package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.router.testing.TestFleet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.redisson.Redisson;
import org.redisson.api.RBatch;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's scripts on three nodes, with its stock settings. */
@Tag("long")
class RedissonScriptsTrialTest {
    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void locksWorkAndABatchedDeleteByPatternFailsInsteadOfMissingKeys() throws Exception {
        Config config = new Config();
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:"
                        + fleet.startRouter(fleet.startNodes(3)).port());
        RedissonClient redisson = Redisson.create(config);
        try {
            for (int i = 0; i < 30; i++) {
                RLock lock = redisson.getLock("lock:" + i);
                assertThat(lock.tryLock()).isTrue();
                redisson.getBucket("item:" + i).set("v");
                lock.unlock();
            }
            RBatch batch = redisson.createBatch();
            var unused = batch.getKeys().deleteByPatternAsync("item:*");

            assertThatThrownBy(batch::execute).hasMessageContaining("CROSSNODE");

            assertThat(redisson.getKeys().deleteByPattern("item:*")).isEqualTo(30);
        } finally {
            redisson.shutdown();
        }
    }
}
