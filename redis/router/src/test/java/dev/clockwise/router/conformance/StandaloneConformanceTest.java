package dev.clockwise.router.conformance;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;

/** Runs the conformance suite on four standalone servers. */
class StandaloneConformanceTest extends CommandConformance {

    @Override
    TestRouter startRouter() throws Exception {
        return fleet.newRouter(TestFleet.ring(fleet.startNodes(4)).withDatabases(3))
                .start();
    }

    /** Runs 4 sequences by default to keep CI fast, and 12 * N with {@code -Dclockwise.cases=N}. */
    @Override
    int cases() {
        return Integer.getInteger("clockwise.cases") == null ? 4 : 12;
    }

    @Override
    int subscriberCases() {
        return 30;
    }
}
