package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Each write copies its whole key. So this names large keys in the log, and keeps the largest from growing. Used in one event loop. */
public final class LargeKeys {

    private static final Logger LOG = LoggerFactory.getLogger(LargeKeys.class);

    private static final int COSTLY = 32 << 10;
    private static final int MOST_KNOWN = 1024;
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Seen(int bytes, long at) {}

    private final FleetLoop loop;
    private final ReplicationMeter meter;
    private final int limit;

    /** The keys above the limit. The oldest is first. */
    private final Map<Value.Text, Seen> known = new LinkedHashMap<>();

    private long nextLog;

    LargeKeys(FleetLoop loop, ReplicationMeter meter) {
        this.loop = loop;
        this.meter = meter;
        this.limit = loop.options().replication().largestKey();
        this.nextLog = loop.nanoTime();
    }

    /** A key was copied with this size. */
    void saw(byte[] key, int bytes) {
        if (!known.isEmpty()) {
            known.remove(new Value.Text(key));
        }
        if (bytes > limit) {
            if (known.size() == MOST_KNOWN) {
                known.remove(known.keySet().iterator().next());
            }
            known.put(new Value.Text(key), new Seen(bytes, loop.nanoTime()));
        }
        if (bytes > COSTLY && loop.nanoTime() - nextLog >= 0) {
            nextLog = loop.nanoTime() + LOG_NANOS;
            LOG.warn(
                    "key {} has {}, and each write copies all of it to its replicas: split it, or keep it on Redis' own replication",
                    Wording.key(key, 0, key.length),
                    Wording.bytes(bytes));
        }
    }

    /** The most bytes that a key may have. */
    public int limit() {
        return limit;
    }

    /** Refuses a command that would store a value of this size. */
    public void requireValue(byte[] key, int bytes) {
        if (bytes > limit) {
            throw refusal("a value for key", key, bytes);
        }
    }

    /** Refuses a command that may grow a key, if that was too large a moment ago. */
    public void requireRoomToGrow(byte[] key) {
        Seen seen = known.isEmpty() ? null : known.get(new Value.Text(key));
        if (seen != null && loop.nanoTime() - seen.at() < REFUSAL_NANOS) {
            throw refusal("key", key, seen.bytes());
        }
    }

    private RefusedException refusal(String what, byte[] key, int bytes) {
        meter.tooLarge.increment();
        return new RefusedException("KEYTOOLARGE " + what + " " + Wording.key(key, 0, key.length) + " has " + bytes
                + " bytes, and a replicated key may have " + limit
                + ": nothing was sent; shrink or split it, or raise replication.largestKey");
    }
}
