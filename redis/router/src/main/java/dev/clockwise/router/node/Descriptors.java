package dev.clockwise.router.node;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The file descriptors that clients may use: for their own sockets, and for connections that they borrow. What the
 * router itself needs is kept back, and is not counted. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Descriptors {

    static final String NONE_LEFT = "the router has no file descriptor left for clients: try again, or raise ulimit -n";

    private final long free;
    private final List<LongSupplier> kept = new CopyOnWriteArrayList<>();
    private final AtomicLong taken = new AtomicLong();

    /** So many descriptors can still be opened. */
    public Descriptors(long free) {
        this.free = free;
    }

    /** Refuses nobody. */
    public static Descriptors unlimited() {
        return new Descriptors(Long.MAX_VALUE);
    }

    /** Keeps some back. Their number may change, and is asked from any thread. */
    public void keep(LongSupplier count) {
        kept.add(count);
    }

    /** What is kept is the worst case. So clients get an eighth even where the worst case would need all. */
    private long forClients() {
        return Math.max(
                free / 8,
                free - kept.stream().mapToLong(LongSupplier::getAsLong).sum());
    }

    /** Takes one for a new client, if there is room. The last quarter stays for clients that are already there. */
    public boolean takeForNewClient() {
        return take(forClients() / 4 * 3);
    }

    boolean takeForConnection() {
        return take(forClients());
    }

    private boolean take(long most) {
        return taken.getAndUpdate(now -> now < most ? now + 1 : now) < most;
    }

    /** One that was taken is closed. */
    public void giveBack() {
        taken.decrementAndGet();
    }
}
