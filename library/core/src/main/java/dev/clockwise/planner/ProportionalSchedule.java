package dev.clockwise.planner;

import java.util.PriorityQueue;

/**
 * Interleaves the turns of several targets evenly: at any time, each target is less than one turn away from its
 * proportional share.
 *
 * <p>This is Tijdeman's chairman assignment (Discrete Mathematics 32, 1980, DOI 10.1016/0012-365X(80)90269-1). Among
 * the targets that can take a turn without getting a full turn ahead, it picks the one that would fall a full turn
 * behind first. O(turns log targets). Not thread-safe.
 */
final class ProportionalSchedule {

    private final int[] counts;
    private final int[] turnsTaken;
    private final long total;
    /** Targets that are not yet eligible, ordered by their earliest allowed turn. */
    private final PriorityQueue<Entry> waiting = new PriorityQueue<>();

    /** Eligible targets, ordered by deadline. */
    private final PriorityQueue<Entry> ready = new PriorityQueue<>();

    private long turn;

    private record Entry(long turn, int target) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return turn == other.turn ? Integer.compare(target, other.target) : Long.compare(turn, other.turn);
        }
    }

    /** Creates a schedule in which target i gets {@code counts[i]} turns. */
    ProportionalSchedule(int[] counts) {
        this.counts = counts.clone();
        this.turnsTaken = new int[counts.length];
        long sum = 0;
        for (int count : counts) {
            sum += count;
        }
        this.total = sum;
        for (int target = 0; target < counts.length; target++) {
            enqueue(target);
        }
    }

    private void enqueue(int target) {
        if (turnsTaken[target] < counts[target]) {
            waiting.add(new Entry(turnsTaken[target] * total / counts[target], target));
        }
    }

    /** Returns the target of the next turn. There must be turns remaining. */
    int next() {
        for (Entry entry = waiting.peek(); entry != null && entry.turn <= turn; entry = waiting.peek()) {
            waiting.remove();
            long due = (turnsTaken[entry.target] + 1L) * total;
            ready.add(new Entry((due + counts[entry.target] - 1) / counts[entry.target], entry.target));
        }
        int target = ready.remove().target;
        turnsTaken[target]++;
        turn++;
        enqueue(target);
        return target;
    }
}
