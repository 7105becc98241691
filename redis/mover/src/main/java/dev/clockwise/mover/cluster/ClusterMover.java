package dev.clockwise.mover.cluster;

import static java.util.Objects.requireNonNull;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings a cluster to a goal. Each round reads all nodes, and does the next thing that is missing. So a round may fail or be
 * killed anywhere, and a failover needs no rule of its own. For one use. Only {@link #stop} is thread-safe.
 */
public final class ClusterMover {
    /** Hears of a move, on the thread that runs it. */
    public interface Listener {
        /** So much has moved in all. */
        void moved(int slots, long keys);

        /** Something that the operator should know, in one line. */
        void note(String line);
    }

    /** How a move has ended. */
    public enum End {
        MOVED,
        CANCELLED,
        FAILED
    }

    /**
     * What a move has done.
     *
     * @param keys as counted just before they moved
     * @param problem why it has failed; null otherwise
     */
    public record Result(
            End end,
            int slots,
            long keys,
            Duration took,
            @Nullable String problem) {}

    /** The maximum is low because a failover hides the moved keys of an open slot until the next round. */
    private static final Backoff ROUND_BACKOFF = Backoff.ofMillis(25, 400);

    private final Cluster cluster;
    private final Listener listener;
    private final Pace pace;
    private final KeyMigration byKey;
    private final AtomicMigration atomic;
    private final Membership membership;
    private final OtherMovers others;
    private final boolean cancels;
    private final Set<String> noted = new HashSet<>();

    private SlotGoal goal;

    /** Where a mover that cancels is looked for. */
    private List<String> watched = List.of();

    private boolean alone;
    private int idleRounds;

    private ClusterMover(
            Cluster cluster, SlotGoal goal, Throttle throttle, long bytesPerKey, Listener listener, boolean cancels) {
        this.cluster = cluster;
        this.goal = goal;
        this.listener = listener;
        this.cancels = cancels;
        others = new OtherMovers(cluster, cancels);
        pace = new Pace(
                cluster.clock(),
                throttle,
                bytesPerKey,
                () -> others.at(watched).stream().anyMatch(OtherMovers.Client::cancels),
                listener::moved);
        byKey = new KeyMigration(cluster, pace);
        atomic = new AtomicMigration(cluster, pace);
        membership = new Membership(cluster);
    }

    /** A mover towards a goal. Of the throttle it takes the rates, and counts bytes by the mean size of a key. */
    public static ClusterMover towards(
            SlotGoal goal, Cluster cluster, Throttle throttle, long bytesPerKey, Listener listener) {
        return new ClusterMover(cluster, goal, throttle, bytesPerKey, listener, false);
    }

    /** A mover that only ends another mover and the servers' own migrations, and closes open slots. {@code last} tells it of failovers. */
    public static ClusterMover cancelling(@Nullable SlotGoal last, Cluster cluster, Listener listener) {
        SlotGoal none = new SlotGoal("", List.of(), List.of(), Map.of(), List.of(), List.of());
        ClusterMover mover = new ClusterMover(cluster, last == null ? none : last, Throttle.DEFAULT, 0, listener, true);
        mover.stop();
        return mover;
    }

    /**
     * Makes sure that no other mover runs. A mover that cancels waits for the other in {@link #run} instead.
     *
     * @param force disconnect the other
     * @throws MoveException if one runs
     */
    public void claim(ClusterSnapshot now, boolean force) {
        if (force) {
            others.disconnect(others.at(now.owners()));
        }
        if (!cancels) {
            requireAlone(now);
        }
    }

    private void requireAlone(ClusterSnapshot now) {
        List<OtherMovers.Client> found = others.at(now.owners());
        if (!cancels && found.stream().anyMatch(OtherMovers.Client::cancels)) {
            stop();
        } else if (!found.isEmpty()) {
            String line =
                    "another move of this cluster runs, from " + found.get(0).address()
                            + ": wait for it, or end it with --cancel" + " (and --force if its machine is down)";
            throw cancels ? MoveException.retryable(line) : new MoveException(line);
        }
        alone = true;
    }

    /** Ends the move behind the slot that is open. What has moved stays. */
    public void stop() {
        pace.stop();
    }

    /** Runs until the goal is reached, the move is stopped, or nothing has moved for 90 s. */
    public Result run() {
        long start = cluster.clock().nanoTime();
        Patience patience = new Patience(start);
        while (true) {
            long workBefore = pace.slots() + pace.keys();
            String problem = "the nodes do not carry out what they accept";
            try {
                Optional<End> end = round();
                if (end.isPresent()) {
                    return result(end.get(), start, null);
                }
            } catch (MoveException e) {
                problem = String.valueOf(e.getMessage());
                if (!e.isRetryable()) {
                    return result(End.FAILED, start, problem);
                }
                alone = false;
            }
            idleRounds = pace.slots() + pace.keys() == workBefore ? idleRounds + 1 : 0;
            if (idleRounds > 0) {
                cluster.clock().sleep(ROUND_BACKOFF.delay(idleRounds));
            }
            patience.afterRound(cluster.clock().nanoTime(), pace.slots() + pace.keys(), pace.wasStopped());
            if (patience.isOver()) {
                return result(End.FAILED, start, problem);
            }
            if (patience.isTried()) {
                note("waiting: " + problem);
            }
        }
    }

    private Result result(End end, long start, @Nullable String problem) {
        return new Result(
                end, pace.slots(), pace.keys(), Duration.ofNanos(cluster.clock().nanoTime() - start), problem);
    }

    private Optional<End> round() {
        ClusterSnapshot now = cluster.read(goal.servers());
        if (!now.problems().isEmpty()) {
            throw MoveException.retryable(now.problems().get(0));
        }
        goal = goal.withReplicasIn(now);
        watched = now.owners().subList(0, 1);
        if (!alone) {
            requireAlone(now);
        }
        if (!now.open().isEmpty()) {
            note("closing the open slot " + now.open().get(0));
            byKey.mend(now.open().get(0), now, goal);
            idleRounds = now.open().size() > 1 ? 0 : idleRounds; // one of many open slots is progress
        } else if (now.primaries().stream().noneMatch(atomic::await)) {
            return pace.isStopped() ? Optional.of(End.CANCELLED) : advance(now);
        }
        return Optional.empty();
    }

    private Optional<End> advance(ClusterSnapshot now) {
        List<String> joining = goal.joining(now);
        List<SlotTransfer> transfers = goal.transfers(now);
        List<String> leaving = goal.leaving(now);
        if (!joining.isEmpty()) {
            note(joining.get(0) + " joins the cluster");
            membership.join(joining.get(0), now);
        } else if (!transfers.isEmpty()) {
            transfer(transfers.get(0), now);
        } else if (!now.disagreeing().isEmpty()) {
            throw MoveException.retryable(Wording.list(now.disagreeing(), 3) + " must yet learn the new owners");
        } else if (!leaving.isEmpty()) {
            note(leaving.get(0) + " leaves the cluster");
            membership.leave(leaving.get(0), now);
        } else {
            return Optional.of(End.MOVED);
        }
        return Optional.empty();
    }

    private void transfer(SlotTransfer transfer, ClusterSnapshot now) {
        ClusterMember source = now.owner(transfer.slots().get(0));
        ClusterMember target = now.member(transfer.target())
                .filter(ClusterMember::isPrimary)
                .orElseThrow(() -> MoveException.retryable(
                        transfer.target() + " shall get slots, but is no primary that answers"));
        if (!"ok".equals(cluster.info(target.server(), "CLUSTER INFO").text("cluster_state"))) {
            throw MoveException.retryable(target.server() + " reports that the cluster is down");
        }
        copyFunctions(source, target);
        if (atomic.isPossible(source, target)) {
            note("the servers move ranges of slots themselves");
            atomic.move(source, target, transfer.slots(), this::note);
        } else {
            note("moving slot by slot, with MIGRATE");
            try {
                byKey.move(source, target, transfer.slots());
            } catch (MoveException e) {
                if (!e.isRetryable()) {
                    closeOpenSlots();
                }
                throw e;
            }
        }
    }

    /** Tries to leave no slot open after a failure that ends the move. */
    private void closeOpenSlots() {
        try {
            ClusterSnapshot now = cluster.read(goal.servers());
            if (now.problems().isEmpty()) {
                now.open().forEach(slot -> byKey.mend(slot, now, goal));
            }
        } catch (MoveException e) {
            note("a slot may remain open: " + e.getMessage());
        }
    }

    /** Loads the libraries that the target lacks. Redis 6.2 has none, and answers with an error. */
    private void copyFunctions(ClusterMember source, ClusterMember target) {
        Map<String, Value> missing = libraries(source);
        missing.keySet().removeAll(libraries(target).keySet());
        missing.values()
                .forEach(code -> Cluster.checked(
                        target.server(),
                        "FUNCTION LOAD",
                        cluster.attempt(target.server(), Words.command("FUNCTION", "LOAD", code))));
    }

    private Map<String, Value> libraries(ClusterMember node) {
        Value reply = cluster.attempt(node.server(), Cluster.words("FUNCTION LIST WITHCODE"));
        if (!reply.toString().startsWith("ERR unknown command")) {
            Cluster.checked(node.server(), "FUNCTION LIST", reply);
        }
        Map<String, Value> libraries = new TreeMap<>();
        for (Value library : Cluster.list(reply)) {
            Map<String, Value> fields = Cluster.map(library);
            libraries.put(String.valueOf(fields.get("library_name")), requireNonNull(fields.get("library_code")));
        }
        return libraries;
    }

    private void note(String line) {
        if (noted.add(line)) {
            listener.note(line);
        }
    }
}
