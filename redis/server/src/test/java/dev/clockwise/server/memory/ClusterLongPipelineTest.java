package dev.clockwise.server.memory;

import org.junit.jupiter.api.Tag;

/** Runs the long pipelines on a Redis Cluster. */
@Tag("exhaustive")
class ClusterLongPipelineTest extends LongPipelineTest {

    @Override
    protected Backend backend() {
        return Backend.CLUSTER;
    }
}
