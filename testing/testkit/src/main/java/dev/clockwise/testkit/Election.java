package dev.clockwise.testkit;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Asks a member of an ensemble whether it leads. */
interface Election {

    boolean leads(int port) throws IOException, InterruptedException;

    /** Waits up to a minute for a leader. Returns its index among the ports. */
    static int await(List<Integer> ports, Election election) throws InterruptedException {
        long begin = System.nanoTime();
        IOException last = null;
        while (System.nanoTime() - begin < TimeUnit.MINUTES.toNanos(1)) {
            for (int i = 0; i < ports.size(); i++) {
                try {
                    if (election.leads(ports.get(i))) {
                        return i;
                    }
                } catch (IOException down) {
                    last = down;
                }
            }
            Thread.sleep(20);
        }
        throw new IllegalStateException("no member leads after a minute: " + ports, last);
    }
}
