package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a slot move is new, resumes the last one or reverses it, and keeps the move's record and the cluster's seeds up to date. Methods block, and reject a move with a {@link MoveException}. Not thread-safe.
 */
public final class SlotMovePlanner {
    /**
     * A planned slot move.
     *
     * @param snapshot the state on which the plan is based
     * @param resumed whether the goal is that of an interrupted move
     * @param missingSeeds the seeds to add, because none of the current ones remains a member
     */
    public record Plan(SlotGoal goal, ClusterSnapshot snapshot, boolean resumed, List<String> missingSeeds) {
        public boolean needsPreflight() {
            return hasChanges() || !snapshot.openSlots().isEmpty();
        }

        /** Returns whether the move is recorded. One that does nothing must not replace the last record. */
        public boolean isRecorded() {
            return resumed || hasChanges();
        }

        private boolean hasChanges() {
            return !(goal.transfers(snapshot).isEmpty()
                    && goal.joining(snapshot).isEmpty()
                    && goal.leaving(snapshot).isEmpty());
        }
    }

    private final ClusterClient cluster;
    private final Path directory;
    private final @Nullable Consumer<String> uriPublisher;
    private final Optional<ClusterMoveRecord> lastMove;
    private String uri;

    /**
     * Reads the record of the last move from a directory.
     *
     * @param uriPublisher replaces the URI in the topology document; null if the URI was given directly
     */
    public SlotMovePlanner(ClusterClient cluster, String uri, Path directory, @Nullable Consumer<String> uriPublisher) {
        this.cluster = cluster;
        this.uri = uri;
        this.directory = directory;
        this.uriPublisher = uriPublisher;
        lastMove = ClusterMoveRecord.read(file(uri));
    }

    public Optional<SlotGoal> lastGoal() {
        return lastMove.map(ClusterMoveRecord::goal);
    }

    /** Takes the move lock, and returns a mover that cancels the move in progress. */
    public ClusterMover cancel(boolean force, ClusterMover.Listener listener) {
        lastGoal().ifPresent(goal -> cluster.addFallbackSeeds(goal.replicas().keySet()));
        ClusterMover mover = ClusterMover.forCancel(lastGoal().orElse(null), cluster, listener);
        mover.acquireLock(cluster.settledSnapshot(List.of()), force);
        return mover;
    }

    /** Plans a change, or the reversal of the last move if {@code change} is null. Changes nothing. */
    public Plan plan(@Nullable WeightChange change) {
        Optional<SlotGoal> last = lastGoal().filter(goal -> change == null || change.equals(goal.change()));
        if (change == null && last.isEmpty()) {
            throw new MoveException(
                    uriPublisher == null
                            ? "no move of " + cluster.address() + " is recorded in " + directory.toAbsolutePath()
                                    + ", so there is nothing to reverse: specify the change explicitly"
                            : "a move into a Redis Cluster cannot be reversed, and no later slot move is recorded on this machine: see docs/guides/moving-to-a-cluster.md");
        }
        last.ifPresent(goal -> cluster.addFallbackSeeds(goal.replicas().keySet()));
        List<String> servers = change == null ? last.orElseThrow().servers() : change.servers();
        ClusterSnapshot snapshot = readSnapshot(servers);
        boolean matches = last.isPresent() && last.get().matches(snapshot);
        if (change == null && !matches) {
            throw new MoveException("the slots have changed since the last move, and --reverse would also undo"
                    + " that change: specify the change explicitly");
        }
        boolean resumed = matches
                && !lastMove.orElseThrow().done()
                && Objects.equals(last.orElseThrow().change(), change);
        SlotGoal goal = resumed
                ? last.orElseThrow()
                : change == null ? last.orElseThrow().reversed(snapshot) : SlotGoal.of(change, snapshot);
        return new Plan(
                goal,
                servers.containsAll(goal.servers()) ? snapshot : readSnapshot(goal.servers()),
                resumed,
                goal.leavers().isEmpty()
                        ? List.of()
                        : ClusterSeeds.missing(uri, goal, readSnapshot(ClusterSeeds.of(uri))));
    }

    /** Takes the move lock, checks that the plan still applies, and records it. The mover may then run. */
    public void begin(Plan plan, ClusterMover mover, boolean force) {
        mover.acquireLock(plan.snapshot(), force);
        if (!plan.resumed()) {
            // The migration would invalidate the new plan, whose record replaces the one needed for a reversal.
            mover.requireNoRunningMigration(plan.snapshot());
        }
        requireUnchanged(plan);
        record(plan, false, ClusterSeeds.change(uri, plan.missingSeeds(), List.of()));
    }

    /** Returns a new snapshot, or fails if the plan no longer applies to it. */
    public ClusterSnapshot requireUnchanged(Plan plan) {
        ClusterSnapshot snapshot = readSnapshot(plan.goal().servers());
        if (!plan.goal().matches(snapshot)) {
            throw new MoveException("the slots have changed since this plan was made: run the command again");
        }
        return snapshot;
    }

    /** Records that the move has completed, and removes the servers that have left from the seeds. */
    public void complete(Plan plan) {
        record(plan, true, ClusterSeeds.change(uri, List.of(), plan.goal().leavers()));
    }

    /** Records the move and publishes the seeds. The seeds identify the record, so it is written for both URIs first. */
    private void record(Plan plan, boolean done, String nextUri) {
        if (!plan.isRecorded()) {
            return;
        }
        ClusterMoveRecord move = new ClusterMoveRecord(plan.goal(), done);
        try {
            move.write(file(uri));
            if (uriPublisher != null && !nextUri.equals(uri)) {
                move.write(file(nextUri));
                uriPublisher.accept(nextUri);
                Files.deleteIfExists(file(uri));
                uri = nextUri;
            }
        } catch (IOException e) {
            throw new MoveException(
                    "cannot write " + file(uri) + " (" + e + "): set CLOCKWISE_STATE to another directory", e);
        }
    }

    private Path file(String clusterUri) {
        return ClusterMoveRecord.file(directory, clusterUri);
    }

    private ClusterSnapshot readSnapshot(List<String> extraServers) {
        ClusterSnapshot snapshot = cluster.settledSnapshot(extraServers);
        if (!snapshot.problems().isEmpty()) {
            throw new MoveException(snapshot.problems().get(0) + ": wait for a failover, or run clockwise check");
        }
        return snapshot;
    }
}
