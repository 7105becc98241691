package dev.clockwise.server.memory;

import org.junit.jupiter.api.Tag;

/** Runs the long pipelines on a ring with two replicas. */
@Tag("exhaustive")
class ReplicatedLongPipelineTest extends LongPipelineTest {

    @Override
    protected Backend backend() {
        return Backend.REPLICATED;
    }
}
