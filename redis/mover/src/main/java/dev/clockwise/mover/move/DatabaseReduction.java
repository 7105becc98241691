package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.server.UnservedKeys;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;

/**
 * One attempt to lower the database count. No key moves, but it needs a cutover: only while the routers hold all
 * commands is it certain that the dropped databases stay empty.
 */
final class DatabaseReduction implements Cutover.Copy {

    private final MoveJob job;
    private final MoveConnections servers;
    private final int count;

    private DatabaseReduction(MoveJob job, MoveConnections servers, int count) {
        this.job = job;
        this.servers = servers;
        this.count = count;
    }

    /** Runs the attempt, and returns after the cutover. The topologies must differ only in their database count. */
    static void runAttempt(MoveJob job, Revision current, Topology after) {
        job.stats().beginStep(Step.BEGIN);
        Revision started = Cutover.begin(job, current.thenCopying(after));
        try (MoveConnections servers = new MoveConnections(job, started, Participants.sourcesOf(after))) {
            FenceBarrier barrier = new FenceBarrier(job, servers);
            barrier.requireRouters(started.version());
            servers.requireOwnData(started, servers.all());
            // An abandoned cleanup leaves markers, which would count as keys.
            job.waiter()
                    .awaitAll(servers.all(), server -> CutoverRecord.of(started).deleteMarkers(server, 0));
            barrier.prepareHold(started.version());
            if (!new Cutover(job, servers, barrier, started.version())
                    .run(new DatabaseReduction(job, servers, after.databases()))) {
                throw new MoveException(
                        "routers received each of " + Cutover.MAX_HOLDS + " holds too late: raise --patience");
            }
        }
    }

    @Override
    public Duration catchUp() {
        requireDroppedDatabasesEmpty();
        return Duration.ZERO;
    }

    @Override
    public boolean complete(Revision holding, Duration timeout) {
        requireDroppedDatabasesEmpty();
        return true;
    }

    @Override
    public void release(Revision holding) {
        job.publisher().publishRelease();
    }

    private void requireDroppedDatabasesEmpty() {
        job.waiter().awaitAll(servers.all(), server -> UnservedKeys.requireNone(server, count));
    }
}
