package dev.clockwise.mover.copy;

import java.util.Arrays;
import java.util.SplittableRandom;

/** An append-only set of key names, numbered in insertion order. It keeps them in a few arrays, so that millions of keys need little memory and no garbage collection. Not thread-safe. */
final class KeyTable {
    static final int NOT_FOUND = -1;

    /** Random, so that key names cannot be chosen to collide. */
    private final long seed = new SplittableRandom().nextLong();

    /** An open-addressing table. A used slot has the name's hash in its upper half, and its index plus one in the lower half. */
    private long[] slots = new long[16];

    /** Name {@code i} lies between {@code offsets[i]} and {@code offsets[i + 1]}. */
    private int[] offsets = new int[16];

    private byte[] names = new byte[256];
    private int size;

    int size() {
        return size;
    }

    int nameBytes() {
        return offsets[size];
    }

    byte[] name(int index) {
        return Arrays.copyOfRange(names, offsets[index], offsets[index + 1]);
    }

    int indexOf(byte[] name) {
        return (int) slots[slotOf(name, hash(name))] - 1;
    }

    /** Adds a name if it is new, and returns its index. */
    int add(byte[] name) {
        int hash = hash(name);
        int slot = slotOf(name, hash);
        if (slots[slot] != 0) {
            return (int) slots[slot] - 1;
        }
        int end = nameBytes() + name.length;
        if (end > names.length) {
            names = Arrays.copyOf(names, end + end / 2);
        }
        if (size + 1 == offsets.length) {
            offsets = Arrays.copyOf(offsets, size + size / 2);
        }
        System.arraycopy(name, 0, names, nameBytes(), name.length);
        offsets[++size] = end;
        slots[slot] = ((long) hash << Integer.SIZE) | size;
        if (size > slots.length / 4 * 3) {
            growSlots();
        }
        return size - 1;
    }

    private int slotOf(byte[] name, int hash) {
        for (int slot = hash & (slots.length - 1); ; slot = (slot + 1) & (slots.length - 1)) {
            int end = (int) slots[slot];
            if (end == 0
                    || ((int) (slots[slot] >> Integer.SIZE) == hash
                            && Arrays.equals(names, offsets[end - 1], offsets[end], name, 0, name.length))) {
                return slot;
            }
        }
    }

    private void growSlots() {
        long[] old = slots;
        slots = new long[2 * old.length];
        for (long entry : old) {
            if (entry != 0) {
                int slot = (int) (entry >> Integer.SIZE) & (slots.length - 1);
                while (slots[slot] != 0) {
                    slot = (slot + 1) & (slots.length - 1);
                }
                slots[slot] = entry;
            }
        }
    }

    private int hash(byte[] name) {
        long hash = seed;
        for (byte b : name) {
            hash = Long.rotateLeft((hash ^ b) * 0x9e3779b97f4a7c15L, 29);
        }
        return (int) Digest.mix(hash);
    }
}
