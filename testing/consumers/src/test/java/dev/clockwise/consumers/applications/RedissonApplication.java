package dev.clockwise.consumers.applications;

import dev.clockwise.router.LocalRouter;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Writes and reads keys under Redisson locks. The argument is the topology. */
public final class RedissonApplication {

    private RedissonApplication() {}

    public static void main(String[] args) {
        try (LocalRouter router = LocalRouter.start(args[0])) {
            Config config = new Config();
            config.useSingleServer()
                    .setAddress("redis://127.0.0.1:" + router.uri().getPort())
                    .setPassword(router.password());
            RedissonClient redisson = Redisson.create(config);
            try {
                int correct = 0;
                for (int i = 0; i < 100; i++) {
                    RLock lock = redisson.getLock("lock:" + i);
                    lock.lock();
                    try {
                        redisson.getBucket("key:" + i).set("value " + i);
                    } finally {
                        lock.unlock();
                    }
                    correct += !lock.isLocked()
                                    && redisson.getBucket("key:" + i).get().equals("value " + i)
                            ? 1
                            : 0;
                }
                System.out.println("read " + correct + " keys");
            } finally {
                redisson.shutdown();
            }
        }
    }
}
