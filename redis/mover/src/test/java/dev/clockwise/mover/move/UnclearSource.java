package dev.clockwise.mover.move;

import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.NoActiveNode;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A source that gives no answer to the first proposal of one state. */
final class UnclearSource implements TopologySource {
    /** When that proposal reaches the store. A late one comes just before the next. */
    enum Arrival {
        NOW,
        LATE,
        NEVER
    }

    private final TopologySource real;
    private final Revision.State state;
    private final Arrival arrival;
    private final List<Runnable> late = new ArrayList<>();
    private boolean struck;

    UnclearSource(TopologySource real, Revision.State state, Arrival arrival) {
        this.real = real;
        this.state = state;
        this.arrival = arrival;
    }

    @Override
    public CompletionStage<Revision> propose(long expected, Revision next, String command, NoActiveNode noActiveNode) {
        late.forEach(Runnable::run);
        late.clear();
        if (struck || next.state() != state) {
            return real.propose(expected, next, command, noActiveNode);
        }
        struck = true;
        Runnable arrive = () ->
                real.propose(expected, next, command).toCompletableFuture().join();
        switch (arrival) {
            case NOW -> arrive.run();
            case LATE -> late.add(arrive);
            case NEVER -> {}
        }
        return CompletableFuture.failedFuture(new StoreException(name(), "gave no answer"));
    }

    @Override
    public Revision current() {
        return real.current();
    }

    @Override
    public boolean isRemote() {
        return real.isRemote();
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public CompletionStage<Revision> read() {
        return real.read();
    }

    @Override
    public CompletionStage<Revision> readNewest() {
        return real.readNewest();
    }

    @Override
    public List<HistoryEntry> history(long first, long last) {
        return real.history(first, last);
    }

    @Override
    public Subscription watch(Listener listener) {
        return real.watch(listener);
    }

    @Override
    public void close() {}
}
