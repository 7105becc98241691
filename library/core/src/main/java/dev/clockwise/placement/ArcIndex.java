package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Space;
import java.util.Arrays;

/**
 * Finds the owner or the cell of a position in a ring of at most 2^64 positions.
 *
 * <p>About O(1) where points lie as hashes do, and O(log points) where they are crowded. An owner is the number of a
 * node, here called its code. Immutable and thread-safe.
 */
final class ArcIndex {

    /*
     *            0                                                                             last
     *   cells    |      a      |    b     |c|d|       b        |           a          |    c    |   starts, owners
     *   buckets  | aa  | aa  | ab  | bb  |  ?  | db  | bb  | ba  | aa  | aa  | aa  | ac  | cc  |   5 a point
     *   blocks   | 0               | 1               | 4               | 5               | 5   |   1 in 6 points
     *
     * Cells are sorted starts, and the codes of their owners; a bucket has 4 bytes, a block the number of its first cell.
     *
     * A bucket is an equal part of the space. Where one cell covers it, it has that cell's owner, and where one cell
     * ends in it and another begins, the owners of both and a cut: the place of the start, in as many parts of the
     * bucket as there are bits left. A position's place is compared with the cut; an equal place is in the same part as
     * the start, on one side or the other. Then, and where more than two cells meet (the question mark), the position
     * is searched for among the starts of its block: of those cells that begin in it, and the one that goes on from
     * before.
     *
     * So a lookup is one load from a table, most often, and exact always: bucket, place and block are computed from the
     * upper 32 bits of the position by multiplication, which never puts a lower position after a higher one, and what
     * they cannot distinguish is searched for.
     *
     *     bucket   second owner | first owner | cut       all ones for a search; places are odd, and so are cuts of two
     *              (code bits)  | (code bits) | (rest)    owners; that of one owner is 0, which no place equals
     */

    /** Among so many cells the one is found sooner by stepping from each to the next than by halves. */
    private static final int FEW = 12;

    /** The bucket whose positions are searched for. */
    private static final int SEARCH = -1;

    /** Two codes of so many bits leave 2 for the cut. With more nodes, every position is searched for. */
    private static final int MAX_CODE_BITS = 15;

    /** Most arcs cover so many buckets or fewer. */
    private static final int RUN = 16;

    /** The bytes of buckets and blocks for one point, rounded up. */
    static final int BYTES_OF_POINT = 22;

    private final long[] starts;
    private final int[] owners;
    private final int[] buckets;
    private final int[] blocks;

    /** How many zeros lead every position of the space. */
    private final int zeros;

    private final int codeBits;
    private final int codeMask;
    private final int cutMask;

    /** The index of the first {@code cells} starts and owners. Both arrays have room for all points and one more. */
    ArcIndex(Space space, int cells, long[] starts, int[] owners, int nodes) {
        this.starts = starts;
        this.owners = owners;
        buckets = new int[buckets(starts.length - 1L, nodes)];
        blocks = new int[blocks(starts.length - 1L)];
        zeros = Long.numberOfLeadingZeros(space.last().low());
        codeBits = codeBits(nodes);
        codeMask = (1 << codeBits) - 1;
        cutMask = codeBits > MAX_CODE_BITS ? 0 : -1 >>> (2 * codeBits);
        writeBlocks(cells);
        if (codeBits > MAX_CODE_BITS) {
            buckets[0] = SEARCH;
        } else {
            writeBuckets(cells);
        }
    }

    /** The bytes of buckets and blocks. */
    static long bytes(long points, long nodes) {
        return Footprint.array(buckets(points, nodes), Integer.BYTES) + Footprint.array(blocks(points), Integer.BYTES);
    }

    private static int buckets(long points, long nodes) {
        return codeBits(nodes) > MAX_CODE_BITS ? 1 : (int) Math.max(1, points * 21 / 4);
    }

    private static int blocks(long points) {
        return (int) Math.max(1, points / 6) + 1;
    }

    /** So many bits that no node has the code of all ones. */
    private static int codeBits(long nodes) {
        return Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, nodes));
    }

    /** The code of the owner of a position. */
    int ownerAt(long position) {
        int owner = indexed(upper(position));
        return owner == codeMask ? owners[cellAt(position)] : owner;
    }

    /** The code of the owner of the positions with these upper bits, or all ones where they are to be searched for. */
    private int indexed(long upper) {
        int bucket = buckets[bucket(upper)];
        int beyond = place(upper) - (bucket & cutMask);
        int owner = (bucket >>> (32 - (beyond < 0 ? 2 * codeBits : codeBits))) & codeMask;
        return beyond == 0 ? codeMask : owner;
    }

    /** The cell of a position. */
    int cellAt(long position) {
        int block = block(upper(position));
        int from = blocks[block];
        int to = blocks[block + 1];
        while (to - from > FEW) {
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

    /** The upper 32 bits of a position as if its space had 2^64 positions. */
    private long upper(long position) {
        return (position << zeros) >>> 32;
    }

    private int block(long upper) {
        return (int) ((upper * (blocks.length - 1)) >>> 32);
    }

    private int bucket(long upper) {
        return (int) ((upper * buckets.length) >>> 32);
    }

    /** What a bucket holds that has one owner. */
    private int owned(int owner) {
        return ((owner << codeBits) | owner) << (32 - 2 * codeBits);
    }

    /** What a bucket holds in which a cell ends and another begins, at a start with these upper bits. */
    private int divided(int first, int second, long upper) {
        return (((second << codeBits) | first) << (32 - 2 * codeBits)) | place(upper);
    }

    /** The place within its bucket of a position with these upper bits, odd, in as many bits as the cut has. */
    private int place(long upper) {
        return ((int) ((upper * buckets.length) >>> (2 * codeBits)) & cutMask) | 1;
    }

    private void writeBlocks(int cells) {
        for (int cell = 1; cell < cells; cell++) {
            blocks[block(upper(starts[cell])) + 1] = cell;
        }
        for (int block = 1; block < blocks.length; block++) {
            blocks[block] = Math.max(blocks[block - 1], blocks[block]);
        }
    }

    private void writeBuckets(int cells) {
        int next = 0;
        for (int cell = 1; cell < cells; cell++) {
            if (owners[cell] != owners[cell - 1]) {
                long upper = upper(starts[cell]);
                int bucket = bucket(upper);
                // A loop of the same length each time is faster. Later cells overwrite what is too much.
                int end = Math.max(bucket, Math.min(next + RUN, buckets.length));
                Arrays.fill(buckets, next, end, owned(owners[cell - 1]));
                buckets[bucket] = bucket < next ? SEARCH : divided(owners[cell - 1], owners[cell], upper);
                next = bucket + 1;
            }
        }
        Arrays.fill(buckets, next, buckets.length, owned(owners[cells - 1]));
    }
}
