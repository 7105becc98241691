package dev.clockwise.planner;

import java.util.PriorityQueue;

/**
 * An order of turns in which each of several targets has its turns spread evenly: after any number of turns, each has
 * had its part of them within less than one.
 *
 * <p>The chairman assignment of Tijdeman (Discrete Mathematics 32, 1980, DOI 10.1016/0012-365X(80)90269-1): of those
 * who may have a turn without being ahead by one, the next is who would be behind by one the soonest. O(turns log
 * targets). Not thread-safe.
 */
final class EvenTurns {

    private final int[] counts;
    private final int[] had;
    private final long total;
    /** Targets who must wait, by when they may have their next turn; then those who need not, by when they must. */
    private final PriorityQueue<Entry> waiting = new PriorityQueue<>();

    private final PriorityQueue<Entry> ready = new PriorityQueue<>();
    private long turn;

    private record Entry(long turn, int target) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return turn == other.turn ? Integer.compare(target, other.target) : Long.compare(turn, other.turn);
        }
    }

    /** The order of as many turns as {@code counts} give to each target. */
    EvenTurns(int[] counts) {
        this.counts = counts.clone();
        this.had = new int[counts.length];
        long sum = 0;
        for (int count : counts) {
            sum += count;
        }
        this.total = sum;
        for (int target = 0; target < counts.length; target++) {
            await(target);
        }
    }

    private void await(int target) {
        if (had[target] < counts[target]) {
            waiting.add(new Entry(had[target] * total / counts[target], target));
        }
    }

    /** Whose turn is next; there must be turns left. */
    int next() {
        for (Entry entry = waiting.peek(); entry != null && entry.turn <= turn; entry = waiting.peek()) {
            waiting.remove();
            long due = (had[entry.target] + 1L) * total;
            ready.add(new Entry((due + counts[entry.target] - 1) / counts[entry.target], entry.target));
        }
        int target = ready.remove().target;
        had[target]++;
        turn++;
        await(target);
        return target;
    }
}
