package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Space;

/**
 * An index that finds the owner of a position, or its cell (range of positions with one owner), in a ring of at most
 * 2^64 positions.
 *
 * <p>Lookups are about O(1) for uniformly distributed points and O(log points) for clustered points. An owner is
 * represented by its node index, called its <em>code</em>. Immutable and thread-safe.
 */
final class ArcIndex {

    /*
     *            0                                                                             last
     *   cells    |      a      |    b     |c|d|       b        |           a          |    c    |   starts, owners
     *   buckets  | aa  | aa  | ab  | bb  |  ?  | db  | bb  | ba  | aa  | aa  | aa  | ac  | cc  |   5 per point
     *   blocks   | 0               | 1               | 4               | 5               | 5   |   1 per 6 points
     *
     * Cells are stored as sorted start positions and owner codes. Buckets and blocks both divide the space evenly. A
     * bucket is a 4-byte table entry, and a block stores the index of the first cell that overlaps it.
     *
     * A bucket with one owner stores that owner. A bucket with one ownership boundary stores both owners and the cut:
     * the boundary's offset within the bucket, rounded to the remaining bits. A lookup compares the position's offset
     * with the cut. If they are equal, or if the bucket has several boundaries (the question mark), it searches the
     * cells that overlap the position's block.
     *
     * Most lookups therefore take one table load, and all are exact: bucket, offset and block are monotonic functions
     * of the position's upper 32 bits, and every ambiguous case falls back to the search.
     *
     *     bucket   second owner | first owner | cut
     *              (code bits)  | (code bits) | (remaining bits)
     *
     * A bucket of all ones means "search". Offsets and real cuts are always odd, so the cut 0 of a single-owner bucket
     * never equals an offset.
     */

    /** Up to this many cells, linear search is faster than binary search. */
    private static final int LINEAR_SEARCH_THRESHOLD = 12;

    /** The bucket value that means the owner must be found by searching. */
    private static final int NEEDS_SEARCH = -1;

    /**
     * The maximum width of an owner code in a bucket; two such codes leave 2 bits for the cut. If there are too many
     * nodes for this width, every lookup falls back to searching.
     */
    private static final int MAX_CODE_BITS = 15;

    /** The memory used by buckets and blocks per point, rounded up. */
    static final int BYTES_PER_POINT = 22;

    private final long[] starts;
    private final int[] owners;
    private final int[] buckets;
    private final int[] blocks;

    /** The number of leading zero bits common to all positions in the space. */
    private final int leadingZeros;

    private final int codeBits;
    private final int codeMask;
    private final int cutMask;

    /**
     * Indexes the first {@code cellCount} starts and owners. The length of both arrays is the number of points plus
     * one.
     */
    ArcIndex(Space space, int cellCount, long[] starts, int[] owners, int nodeCount) {
        this.starts = starts;
        this.owners = owners;
        buckets = new int[bucketCount(starts.length - 1L, nodeCount)];
        blocks = new int[blockCount(starts.length - 1L)];
        leadingZeros = Long.numberOfLeadingZeros(space.last().low());
        codeBits = codeBits(nodeCount);
        codeMask = (1 << codeBits) - 1;
        cutMask = codeBits > MAX_CODE_BITS ? 0 : -1 >>> (2 * codeBits);
        writeBlocks(cellCount);
        if (codeBits > MAX_CODE_BITS) {
            buckets[0] = NEEDS_SEARCH;
        } else {
            writeBuckets(cellCount);
        }
    }

    /** Returns the memory used by buckets and blocks. */
    static long bytes(long pointCount, long nodeCount) {
        return Footprint.array(bucketCount(pointCount, nodeCount), Integer.BYTES)
                + Footprint.array(blockCount(pointCount), Integer.BYTES);
    }

    private static int bucketCount(long pointCount, long nodeCount) {
        return codeBits(nodeCount) > MAX_CODE_BITS ? 1 : (int) Math.max(1, pointCount * 21 / 4);
    }

    private static int blockCount(long pointCount) {
        return (int) Math.max(1, pointCount / 6) + 1;
    }

    /** Returns the number of bits per owner code, keeping the all-ones value free to mean "search". */
    private static int codeBits(long nodeCount) {
        return Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, nodeCount));
    }

    /** Returns the code of a position's owner. */
    int ownerAt(long position) {
        int owner = lookUpBucket(upperBits(position));
        return owner == codeMask ? owners[cellAt(position)] : owner;
    }

    /** Returns the owner's code from the bucket table, or all ones if a search is needed. */
    private int lookUpBucket(long upper) {
        int bucket = buckets[bucket(upper)];
        int distanceFromCut = offsetInBucket(upper) - (bucket & cutMask);
        // Select the owner without a branch. A misprediction would keep the CPU from working ahead during a cache miss.
        int owner = (bucket >>> (32 - codeBits - (codeBits & (distanceFromCut >> 31)))) & codeMask;
        return distanceFromCut == 0 ? codeMask : owner;
    }

    /** Returns the cell that contains a position. */
    int cellAt(long position) {
        int block = block(upperBits(position));
        int from = blocks[block];
        int to = blocks[block + 1];
        while (to - from > LINEAR_SEARCH_THRESHOLD) {
            int middle = (from + to) >>> 1;
            if (Long.compareUnsigned(starts[middle], position) <= 0) {
                from = middle;
            } else {
                to = middle;
            }
        }
        while (from < to && Long.compareUnsigned(starts[from + 1], position) <= 0) {
            from++;
        }
        return from;
    }

    /** Returns the 32 most significant bits of a position, relative to the width of the space. */
    private long upperBits(long position) {
        return (position << leadingZeros) >>> 32;
    }

    private int block(long upper) {
        return (int) ((upper * (blocks.length - 1)) >>> 32);
    }

    private int bucket(long upper) {
        return (int) ((upper * buckets.length) >>> 32);
    }

    /** Encodes a bucket that has a single owner. */
    private int singleOwnerBucket(int owner) {
        return ((owner << codeBits) | owner) << (32 - 2 * codeBits);
    }

    /** Encodes a bucket that is split between two owners at the given upper bits. */
    private int splitBucket(int first, int second, long upper) {
        return (((second << codeBits) | first) << (32 - 2 * codeBits)) | offsetInBucket(upper);
    }

    /** Returns a position's offset within its bucket, scaled to the width of the cut and made odd. */
    private int offsetInBucket(long upper) {
        return ((int) ((upper * buckets.length) >>> (2 * codeBits)) & cutMask) | 1;
    }

    private void writeBlocks(int cellCount) {
        for (int cell = 1; cell < cellCount; cell++) {
            blocks[block(upperBits(starts[cell])) + 1] = cell;
        }
        for (int block = 1; block < blocks.length; block++) {
            blocks[block] = Math.max(blocks[block - 1], blocks[block]);
        }
    }

    /** Avoids a fill per cell, whose unpredictable length would take most of the time of a ring update. */
    private void writeBuckets(int cellCount) {
        // Record the changes of owner as differences. Their running sum is the owner at the end of each bucket.
        for (int cell = 1; cell < cellCount; cell++) {
            buckets[bucket(upperBits(starts[cell]))] +=
                    singleOwnerBucket(owners[cell]) - singleOwnerBucket(owners[cell - 1]);
        }
        int sum = singleOwnerBucket(owners[0]);
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            sum += buckets[bucket];
            buckets[bucket] = sum;
        }
        int previous = -1;
        for (int cell = 1; cell < cellCount; cell++) {
            if (owners[cell] != owners[cell - 1]) {
                long upper = upperBits(starts[cell]);
                int bucket = bucket(upper);
                int searchIfRepeated = (bucket - previous - 1) >> 31; // NEEDS_SEARCH or 0, without a branch
                buckets[bucket] = splitBucket(owners[cell - 1], owners[cell], upper) | searchIfRepeated;
                previous = bucket;
            }
        }
    }
}
