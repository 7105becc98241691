package dev.clockwise.router.conformance;

import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.router.testing.TestFleet;
import java.nio.file.Path;

/** With reads on the ring's replicas, every command replies as a single server does. */
class ReplicaReadConformanceTest extends CommandConformance {
    @Override
    TestFleet startFleet(Path folder) throws Exception {
        return closeAfterAll(ReplicatedFleet.inZones(folder, 3, 2, ReadPolicy.of(ReadPolicy.From.REPLICA))).router;
    }
}
