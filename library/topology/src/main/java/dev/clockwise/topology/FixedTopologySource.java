package dev.clockwise.topology;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The source of a topology that no file has, so that nothing changes it. Thread-safe. */
public final class FixedTopologySource implements TopologySource {

    private final TopologyFeed feed;

    /** A source that always has this topology. */
    public FixedTopologySource(Topology topology) {
        feed = new TopologyFeed(name(), Revision.of(topology));
    }

    @Override
    public String name() {
        return "the topology of the command line";
    }

    @Override
    public CompletionStage<Revision> read() {
        return CompletableFuture.completedStage(current());
    }

    @Override
    public List<HistoryEntry> history(long first, long last) {
        return List.of();
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    @Override
    public Revision current() {
        return feed.current();
    }

    @Override
    public Subscription watch(Listener listener) {
        return feed.watch(listener);
    }

    @Override
    public CompletionStage<Revision> propose(
            long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                "a topology of the command line cannot be changed: name a file by -t; nothing was changed"));
    }

    @Override
    public void close() {
        feed.close();
    }
}
