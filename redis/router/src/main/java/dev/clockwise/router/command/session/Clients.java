package dev.clockwise.router.command.session;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The clients of a router, in the order in which they came. Thread-safe. */
public final class Clients {

    private final AtomicLong ids = new AtomicLong();
    private final LongAdder pauses = new LongAdder();
    private final SortedMap<Long, RedisClient> sessions = new ConcurrentSkipListMap<>();

    /** A number that no client had before. */
    public long nextId() {
        return ids.incrementAndGet();
    }

    public void add(RedisClient client) {
        sessions.put(client.session().id(), client);
    }

    public void remove(RedisClient client) {
        sessions.remove(client.session().id());
    }

    /** So many clients have come, those that left included. */
    public long come() {
        return ids.get();
    }

    /** The commands of one are left to be read later, for it sent more than it may. */
    public void paused() {
        pauses.increment();
    }

    /** So often commands of a client were left to be read later, for it sent more than it may. */
    public long pauses() {
        return pauses.sum();
    }

    /** The clients that are there. */
    public Collection<RedisClient> all() {
        return Collections.unmodifiableCollection(sessions.values());
    }
}
