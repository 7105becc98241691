package dev.clockwise.testkit;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Checks whether a ZooKeeper or etcd member is the leader. */
interface LeaderProbe {

    boolean isLeader(int port) throws IOException, InterruptedException;

    /** Waits up to a minute for a leader. Returns its index among the ports. */
    static int awaitLeader(List<Integer> ports, LeaderProbe probe) throws InterruptedException {
        long startNanos = System.nanoTime();
        IOException lastFailure = null;
        while (System.nanoTime() - startNanos < TimeUnit.MINUTES.toNanos(1)) {
            for (int i = 0; i < ports.size(); i++) {
                try {
                    if (probe.isLeader(ports.get(i))) {
                        return i;
                    }
                } catch (IOException e) {
                    lastFailure = e;
                }
            }
            Thread.sleep(20);
        }
        throw new IllegalStateException("no leader was elected within a minute on ports " + ports, lastFailure);
    }
}
