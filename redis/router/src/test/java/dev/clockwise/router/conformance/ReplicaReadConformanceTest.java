package dev.clockwise.router.conformance;

import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestRouter;
import org.junit.jupiter.api.Tag;

/** With reads on the ring's replicas, every command replies as a single server does. */
@Tag("exhaustive")
class ReplicaReadConformanceTest extends CommandConformance {
    @Override
    TestRouter startRouter() throws Exception {
        return fleet.newRouter(ReplicatedRouter.inZones(fleet.startNodes(3)))
                .options(options -> options.withReadPolicy(ReadPolicy.of(ReadPolicy.From.REPLICA)))
                .startReplicated(2);
    }
}
