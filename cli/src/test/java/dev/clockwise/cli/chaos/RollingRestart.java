package dev.clockwise.cli.chaos;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/**
 * Stops each running router with SIGTERM, and starts it again. Like a rollout, it continues only once that router is ready,
 * and ends early if another fault prevents that. It leaves nothing to heal.
 */
record RollingRestart() implements Fault {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Override
    public void inject(Testbed testbed) throws Exception {
        for (Machine router :
                testbed.routers.stream().filter(Machine::isRunning).toList()) {
            router.terminate();
            testbed.recordConditions();
            router.start();
            testbed.recordConditions();
            Instant deadline = Instant.now().plus(READY_TIMEOUT);
            while (!isReady(testbed, router)) {
                if (Instant.now().isAfter(deadline)) {
                    testbed.timeline.add(router + " is not ready, which ends the rolling restart");
                    return;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
            testbed.timeline.add(router + " has restarted");
        }
    }

    private static boolean isReady(Testbed testbed, Machine router) {
        try {
            return testbed.queryAdmin(router, "/readyz").status() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    @Override
    public void heal(Testbed testbed) {}

    @Override
    public String toString() {
        return "rolling restart of the routers";
    }
}
