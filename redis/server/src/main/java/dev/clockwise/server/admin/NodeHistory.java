package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.NodeStatus;
import dev.clockwise.router.node.NodeMeter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What one router's counters of each node have done lately. It only reads counters. Thread-safe. */
final class NodeHistory {

    /** So many samples make the present figures, and one point of the history. A sample is taken each second. */
    static final int WINDOW = 10;

    /** So many points are kept: 15 minutes. */
    static final int POINTS = 90;

    /**
     * The figures of one node.
     *
     * @param commands how many with keys it got in the window
     * @param p99Millis the bound below which 99 % of its replies came; null without replies
     * @param history commands a second, the oldest first
     * @param since when it last began or ceased to be up
     */
    record Figures(
            long commands,
            double rate,
            double errorRate,
            @Nullable Double p99Millis,
            List<Long> history,
            Instant since) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Sample(long nanos, long commands, long failures, long[] replies) {}

    private static final class Track {
        final Deque<Sample> samples = new ArrayDeque<>();
        final Deque<Long> history = new ArrayDeque<>();
        boolean up = true;
        Instant since = Instant.now();
    }

    private final Fleet fleet;
    private final Map<String, Track> tracks = new HashMap<>();
    private long epoch = -1;
    private long taken;

    NodeHistory(Fleet fleet) {
        this.fleet = fleet;
        sample(System.nanoTime());
    }

    synchronized void sample(long nanos) {
        Map<String, NodeCounts> counts =
                NodeCounts.of(fleet).stream().collect(Collectors.toMap(NodeCounts::node, each -> each));
        List<NodeStatus> statuses = fleet.statuses();
        Set<String> ids = statuses.stream().map(status -> status.node().id()).collect(Collectors.toSet());
        tracks.keySet().retainAll(ids);
        // Commands under an earlier topology say nothing about the shares of this one.
        long now = fleet.table().topology().epoch();
        boolean changed = now != epoch;
        epoch = now;
        boolean point = ++taken % WINDOW == 0;
        for (NodeStatus status : statuses) {
            Track track = track(status);
            NodeCounts its = counts.getOrDefault(status.node().id(), new NodeCounts("", List.of()));
            Sample sample = new Sample(nanos, its.callsWithKeys(), its.failures(), its.replies());
            track.samples.add(sample);
            if (point) {
                track.history.add(Math.round(figures(track).rate()));
            }
            while (track.samples.size() > (changed ? 1 : WINDOW + 1)
                    || track.samples.getFirst().commands() > sample.commands()) {
                track.samples.remove();
            }
            if (track.history.size() > POINTS) {
                track.history.remove();
            }
        }
    }

    private Track track(NodeStatus status) {
        Track track = tracks.computeIfAbsent(status.node().id(), id -> new Track());
        boolean up = status.state() == NodeState.UP || status.state() == NodeState.DRAINED;
        if (up != track.up) {
            track.up = up;
            track.since = Instant.now();
        }
        return track;
    }

    /** The figures of a node. They are empty right after a change of owners. */
    synchronized Figures of(NodeStatus status) {
        Track track = track(status);
        return epoch == fleet.table().topology().epoch() && !track.samples.isEmpty()
                ? figures(track)
                : new Figures(0, 0, 0, null, List.copyOf(track.history), since(track));
    }

    private static Instant since(Track track) {
        return track.since.truncatedTo(ChronoUnit.SECONDS);
    }

    private static Figures figures(Track track) {
        Sample first = track.samples.getFirst();
        Sample last = track.samples.getLast();
        double seconds = Math.max(1, last.nanos() - first.nanos()) / 1e9;
        long commands = Math.max(0, last.commands() - first.commands());
        return new Figures(
                commands,
                commands / seconds,
                Math.max(0, last.failures() - first.failures()) / seconds,
                p99(first.replies(), last.replies()),
                List.copyOf(track.history),
                since(track));
    }

    private static @Nullable Double p99(long[] before, long[] after) {
        long all = 0;
        for (int i = 0; i < after.length; i++) {
            all += after[i] - before[i];
        }
        long below = 0;
        for (int i = 0; i < after.length && all > 0; i++) {
            below += after[i] - before[i];
            if (100 * below >= 99 * all) {
                return NodeMeter.bound(i) / 1e3;
            }
        }
        return null;
    }
}
