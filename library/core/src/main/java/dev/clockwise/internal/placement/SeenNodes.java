package dev.clockwise.internal.placement;

import java.util.Arrays;

/**
 * Thread-local scratch space that records the nodes and zones visited while building a preference list, so that lookups
 * do not allocate. It must be cleared after each use. It also lends an array for the list itself. Not thread-safe.
 */
final class SeenNodes {

    private static final ThreadLocal<SeenNodes> THREAD_LOCAL = ThreadLocal.withInitial(SeenNodes::new);

    private long[] bits = new long[16];
    private int[] zoneCounts = new int[16];

    private int[] list = new int[16];

    private SeenNodes() {}

    /** Returns the calling thread's array for the node indexes of a list, grown to fit the given size. */
    static int[] listBuffer(int size) {
        SeenNodes seen = THREAD_LOCAL.get();
        if (seen.list.length < size) {
            seen.list = new int[size];
        }
        return seen.list;
    }

    /** Returns the calling thread's instance, grown to fit the given numbers of zones and nodes. */
    static SeenNodes forCurrentThread(int zones, int nodes) {
        SeenNodes seen = THREAD_LOCAL.get();
        int words = Math.max(zones, nodes) / Long.SIZE + 1;
        if (seen.bits.length < words) {
            seen.bits = new long[words];
        }
        if (seen.zoneCounts.length < zones) {
            seen.zoneCounts = new int[zones];
        }
        return seen;
    }

    /** Marks an index as visited. Returns false if it already was. */
    boolean add(int index) {
        long bit = 1L << index; // the shift distance is taken modulo 64
        long word = bits[index / Long.SIZE];
        bits[index / Long.SIZE] = word | bit;
        return (word & bit) == 0;
    }

    /** Increments a zone's count and returns the new value. */
    int incrementZone(int zone) {
        return ++zoneCounts[zone];
    }

    void clear() {
        Arrays.fill(bits, 0);
        Arrays.fill(zoneCounts, 0);
    }
}
