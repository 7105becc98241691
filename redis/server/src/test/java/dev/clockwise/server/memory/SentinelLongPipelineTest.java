package dev.clockwise.server.memory;

import org.junit.jupiter.api.Tag;

/** Runs the long pipelines on a primary that Sentinel monitors. */
@Tag("exhaustive")
class SentinelLongPipelineTest extends LongPipelineTest {

    @Override
    protected Backend backend() {
        return Backend.SENTINEL;
    }
}
