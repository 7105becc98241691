package dev.clockwise.router.hot;

import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of the near cache at one moment. A lookup allocates nothing. Immutable. */
public final class HotKeySet {

    static final HotKeySet EMPTY = new HotKeySet(List.of(), 0);

    /** A power of two, four times the most keys. */
    private static final int SLOTS = 4 * NearCache.MOST_KEYS;

    private final List<HotKey> all;
    private final @Nullable HotKey[] slots = new HotKey[SLOTS];
    private final long additions;

    private HotKeySet(List<HotKey> all, long additions) {
        this.all = all;
        this.additions = additions;
        for (HotKey key : all) {
            int slot = slot(Unpooled.wrappedBuffer(key.key), 0, key.key.length);
            while (slots[slot] != null) {
                slot = (slot + 1) % SLOTS;
            }
            slots[slot] = key;
        }
    }

    /** The set of these keys. Those that it has already keep their answers. */
    HotKeySet then(List<byte[]> wanted, long now) {
        List<HotKey> next = new ArrayList<>();
        long added = additions;
        for (Value.Text name :
                new LinkedHashSet<>(wanted.stream().map(Value.Text::new).toList())) {
            HotKey known = find(name.bytes());
            added += known == null ? 1 : 0;
            next.add(known == null ? new HotKey(name.bytes(), now) : known);
        }
        return new HotKeySet(next, added);
    }

    /** Keys mostly differ at their ends. */
    private static int slot(ByteBuf bytes, int start, int length) {
        long end = length >= Long.BYTES
                ? bytes.getLong(start + length - Long.BYTES)
                : length == 0 ? 0 : bytes.getByte(start + length - 1);
        return (int) (((end + length) * 0x9E3779B97F4A7C15L) >>> 40) % SLOTS;
    }

    /** The key that is a range of a buffer; null if it is not hot. */
    public @Nullable HotKey find(ByteBuf bytes, int start, int length) {
        for (int slot = slot(bytes, start, length); ; slot = (slot + 1) % SLOTS) {
            HotKey key = slots[slot];
            if (key == null || (key.key.length == length && isAt(key.key, bytes, start))) {
                return key;
            }
        }
    }

    private static boolean isAt(byte[] key, ByteBuf bytes, int start) {
        for (int i = key.length - 1; i >= 0; i--) {
            if (key[i] != bytes.getByte(start + i)) {
                return false;
            }
        }
        return true;
    }

    /** The key of this name; null if it is not hot. */
    public @Nullable HotKey find(byte[] name) {
        return find(Unpooled.wrappedBuffer(name), 0, name.length);
    }

    /** All of them. */
    public List<HotKey> all() {
        return all;
    }

    /** Whether there is none. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** How many keys were ever added. */
    public long additions() {
        return additions;
    }
}
