package dev.clockwise.topology;

import dev.clockwise.Topology;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The source of a topology that no file has, so that nothing changes it. Safe for any thread. */
public final class FixedTopologySource implements TopologySource {

    private final TopologyFeed feed;

    /** A source that always has this topology. */
    public FixedTopologySource(Topology topology) {
        feed = new TopologyFeed("the topology of the command line", topology);
    }

    @Override
    public Topology current() {
        return feed.current();
    }

    @Override
    public Subscription watch(Listener listener) {
        return feed.watch(listener);
    }

    @Override
    public CompletionStage<Topology> propose(long expectedEpoch, Topology next, NoActiveNode noActiveNode) {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                "a topology of the command line cannot be changed: name a file by -t; nothing was changed"));
    }

    @Override
    public void close() {
        feed.close();
    }
}
