package dev.clockwise.topology;

import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the notifications that it receives. Thread-safe. */
public final class RecordingListener implements TopologySource.Listener {

    private final List<Revision> revisions = new CopyOnWriteArrayList<>();
    private final List<RuntimeException> problems = new CopyOnWriteArrayList<>();
    private final AtomicInteger recoveries = new AtomicInteger();

    @Override
    public void onRevision(Revision revision) {
        revisions.add(revision);
    }

    @Override
    public void onError(RuntimeException problem) {
        problems.add(problem);
    }

    @Override
    public void onRecovery() {
        recoveries.incrementAndGet();
    }

    public int recoveries() {
        return recoveries.get();
    }

    public List<Revision> revisions() {
        return List.copyOf(revisions);
    }

    public List<Long> versions() {
        return revisions.stream().map(Revision::version).toList();
    }

    public List<RuntimeException> problems() {
        return List.copyOf(problems);
    }
}
