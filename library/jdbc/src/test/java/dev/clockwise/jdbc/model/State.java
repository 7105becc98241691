package dev.clockwise.jdbc.model;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The databases and processes of the model, for one slot with one row. A step changes a copy. */
final class State {

    static final int NONE = -1;
    static final int A = 0;
    static final int B = 1;
    static final int C = 2;
    static final List<Integer> SHARDS = List.of(A, B, C);

    /** The value of a row that does not exist. Each write stores a new, higher value. */
    static final int NO_ROW = 0;

    enum Status {
        OWNED,
        INCOMING,
        AWAY
    }

    /**
     * The slot in one database. The presence row exists unless the slot is away.
     *
     * @param changed whether it is an incoming copy to which an unlocked writer has written
     */
    record Slot(Status status, int peer, int epoch, int row, boolean changed) {
        Slot(Status status, int peer, int epoch, int row) {
            this(status, peer, epoch, row, false);
        }

        boolean is(Status expected) {
            return status == expected;
        }

        Slot withEpoch(int newEpoch) {
            return new Slot(status, peer, newEpoch, row, changed);
        }

        Slot withRow(int newRow) {
            return new Slot(status, peer, epoch, newRow, status == Status.INCOMING);
        }
    }

    /** A database. {@code durable} differs from {@code slot} while a commit is visible but could be lost. */
    record Shard(Slot slot, Slot durable, int generation) {}

    /** What a mover does next. */
    enum Phase {
        LOCK,
        COPY,
        COPY_WITHOUT_SOURCE,
        COMMIT,
        PROMOTE
    }

    record Mover(Phase phase, int generation, int source, int target, int epoch, int row) {
        Mover in(Phase next) {
            return new Mover(next, generation, source, target, epoch, row);
        }

        boolean holdsLocksAt(int shard) {
            return source == shard && (phase == Phase.COPY || phase == Phase.COMMIT);
        }
    }

    /** What a settler does next. */
    enum Action {
        ASK_SOURCE,
        PROMOTE,
        DISCARD
    }

    record Settler(Action action, int source, int target, int epoch) {}

    /** The shards of which a query has a snapshot, as a bit set, and the totals of those snapshots. */
    record Query(int shards, int owned, int incoming, int rows) {}

    Shard[] shards = new Shard[SHARDS.size()];

    @Nullable
    Mover[] movers = new Mover[2];

    @Nullable
    Settler settler;

    Query query = new Query(0, 0, 0, 0);
    /** The shard on which the client with the slot's lock has an open transaction. */
    int clientShard = NONE;
    /** The row's value according to the acknowledged writes. A write to a copy counts once the copy is promoted. */
    int acknowledgedRow = 1;

    /** Whether a changed copy was discarded or replaced. */
    boolean lostChangedCopy;
    /** The shards on which the last resharding has found what its goal requires, as a bit set. */
    int shardsAtGoal;

    int writes;
    int handovers;
    boolean finished;
    int droppedShard = NONE;

    static State initial() {
        State state = new State();
        Slot owned = new Slot(Status.OWNED, NONE, 0, state.acknowledgedRow);
        Slot away = new Slot(Status.AWAY, A, 0, NO_ROW);
        Arrays.setAll(state.shards, shard -> shard == A ? new Shard(owned, owned, 0) : new Shard(away, away, 0));
        return state;
    }

    State copy() {
        State copy = new State();
        copy.shards = shards.clone();
        copy.movers = movers.clone();
        copy.settler = settler;
        copy.query = query;
        copy.clientShard = clientShard;
        copy.acknowledgedRow = acknowledgedRow;
        copy.lostChangedCopy = lostChangedCopy;
        copy.shardsAtGoal = shardsAtGoal;
        copy.writes = writes;
        copy.handovers = handovers;
        copy.finished = finished;
        copy.droppedShard = droppedShard;
        return copy;
    }

    /** Returns a value that is equal for equal states. */
    List<?> key() {
        return Arrays.asList(
                shards[A],
                shards[B],
                shards[C],
                movers[0],
                movers[1],
                settler,
                query,
                clientShard,
                acknowledgedRow,
                lostChangedCopy,
                shardsAtGoal,
                writes,
                handovers,
                finished,
                droppedShard);
    }

    Slot slot(int shard) {
        return shards[shard].slot();
    }

    /** Commits a write and waits until it is durable, which makes the shard's earlier commits durable too. */
    void commit(int shard, Slot slot) {
        shards[shard] = new Shard(slot, slot, shards[shard].generation());
    }

    boolean isDurable(int shard) {
        return slot(shard).equals(shards[shard].durable());
    }

    boolean isLockedByMover(int shard) {
        return Arrays.stream(movers).anyMatch(mover -> mover != null && mover.holdsLocksAt(shard));
    }

    /** Returns the shards that were not dropped. */
    List<Integer> liveShards() {
        return droppedShard == NONE
                ? SHARDS
                : SHARDS.stream().filter(shard -> shard != droppedShard).toList();
    }

    List<Integer> shardsWhere(Predicate<Slot> condition) {
        return liveShards().stream()
                .filter(shard -> condition.test(slot(shard)))
                .toList();
    }

    static char name(int shard) {
        return (char) ('A' + shard);
    }
}
