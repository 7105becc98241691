package dev.clockwise.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.HashRing;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.internal.hash.Utf8;
import dev.clockwise.internal.placement.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Balances requests over the members of a {@link HashRing} with {@linkplain BoundedLoad bounded loads}. A key goes to its
 * owner unless that member is at capacity, so use this only if any member can serve any key, as with a cache.
 *
 * <pre>{@code
 * BoundedRing<CacheClient> balancer = BoundedRing.of(caches, 1.25, 10);
 * try (BoundedRing.Lease<CacheClient> lease = balancer.acquire("user:42")) {
 *     lease.value().get("user:42");
 * }
 * }</pre>
 *
 * <p>The balancer follows the ring's changes, and loads carry over by node id. It counts only its own leases, so share
 * one instance within a process. Thread-safe. Acquiring takes a lock only after a change of the ring.
 *
 * @param <T> the type of the ring's values
 */
public final class BoundedRing<T> {

    /**
     * One unit of load on a member, such as a request in flight. Thread-safe.
     *
     * @param <T> the type of the ring's values
     */
    public static final class Lease<T> implements AutoCloseable {

        private final BoundedLoad load;
        private final LoadCounter counter;
        private final T value;
        private final AtomicBoolean closed = new AtomicBoolean();

        private Lease(BoundedLoad load, LoadCounter counter, T value) {
            this.load = load;
            this.counter = counter;
            this.value = value;
        }

        /** Returns the member's value at the time of the acquisition. */
        public T value() {
            return value;
        }

        /** Returns the member's node. */
        public Node node() {
            return counter.node();
        }

        /** Releases the load, even if the member has been removed. Does not close the value. Idempotent. */
        @Override
        public void close() {
            if (!closed.getAndSet(true)) {
                load.release(counter.node(), counter);
            }
        }
    }

    /**
     * The values of a ring's members.
     *
     * @param byId the ring's own map, of which it returns a new instance after each change
     * @param active the values of the active nodes, in id order; incomplete if {@code byId} is outdated
     */
    private record Members<T>(Map<String, T> byId, List<T> active) {
        static <T> Members<T> of(Map<String, T> byId, Placement placement) {
            return new Members<>(
                    byId,
                    Ownership.of(placement).nodes().stream()
                            .map(Node::id)
                            .filter(byId::containsKey)
                            .map(byId::get)
                            .toList());
        }
    }

    private final HashRing<T> ring;
    private final BoundedLoad load;

    /** The members for which {@code load} was last updated. */
    private volatile Members<T> members;

    private BoundedRing(HashRing<T> ring, Number factor, int minCapacity) {
        this.ring = ring;
        Map<String, T> values = ring.members();
        load = BoundedLoad.of(ring.placement(), factor, minCapacity);
        members = Members.of(values, load.placement());
    }

    /**
     * Creates a balancer in which all loads are zero.
     *
     * @param factor how many times its fair share of the load a member may carry, from 1 to 1000; 1.25 is common
     * @param minCapacity the load that each member accepts regardless of the total load and its weight. Choose a number
     *     of concurrent requests that any member handles easily. With 0, many keys leave their owner while few requests are
     *     in flight
     * @throws IllegalArgumentException if the factor is out of range, or the minimum capacity is negative
     */
    public static <T> BoundedRing<T> of(HashRing<T> ring, Number factor, int minCapacity) {
        return new BoundedRing<>(ring, factor, minCapacity);
    }

    /**
     * Acquires the first member with spare capacity in a key's preference list. Never waits, because some member always
     * has spare capacity. Close the lease when the work ends.
     *
     * @throws IllegalStateException if the ring has no member with a positive weight
     */
    public Lease<T> acquire(byte[] key) {
        Lease<T> lease = tryAcquire(values -> load.acquireCounter(key, 0, key.length));
        if (lease == null) {
            throw new IllegalStateException(
                    "the ring has no member with a positive weight: put one before acquiring a key");
        }
        return lease;
    }

    /** Like {@link #acquire(byte[])}, for a string key. */
    public Lease<T> acquire(String key) {
        return acquire(key.getBytes(UTF_8));
    }

    /** Like {@link #acquire(byte[])}, for a numeric key. */
    public Lease<T> acquire(long key) {
        return acquire(Utf8.of(key, ring.placement().topology().rule()).toArray());
    }

    /** Like {@link #acquire(byte[])}, for a UUID key. */
    public Lease<T> acquire(UUID key) {
        return acquire(Utf8.of(key, ring.placement().topology().rule()).toArray());
    }

    /**
     * Like {@link #acquire(String)}, but lets only the healthy members share the load, and returns empty if there is
     * none. The predicate may run several times for each member, so it should be cheap.
     */
    public Optional<Lease<T>> acquireFirst(String key, Predicate<? super T> isHealthy) {
        return Optional.ofNullable(tryAcquire(values -> load.acquireCounter(key, node -> {
            T value = values.get(node.id());
            return value != null && isHealthy.test(value);
        })));
    }

    /** Returns the load and capacity of each member; see {@link BoundedLoad#loads}. */
    public List<NodeLoad> loads() {
        followRing();
        return load.loads();
    }

    /** Repeats the acquisition until the ring did not change during it, so that the node matches the values. */
    private @Nullable Lease<T> tryAcquire(Function<Map<String, T>, @Nullable LoadCounter> acquireCounter) {
        while (true) {
            Members<T> values = followRing();
            LoadCounter counter = acquireCounter.apply(values.byId());
            if (isCurrent(values)) {
                return counter == null
                        ? null
                        : new Lease<>(load, counter, values.active().get(counter.index()));
            }
            if (counter != null) {
                load.release(counter.node(), counter);
            }
        }
    }

    private Members<T> followRing() {
        Members<T> values = members;
        return isCurrent(values) ? values : update();
    }

    private synchronized Members<T> update() {
        if (!isCurrent(members)) {
            // If the ring changes between these two reads, the values are outdated, and the caller tries again.
            Map<String, T> values = ring.members();
            load.update(ring.placement());
            members = Members.of(values, load.placement());
        }
        return members;
    }

    @SuppressWarnings("ReferenceEquality") // a change of weights leaves the maps equal
    private boolean isCurrent(Members<T> values) {
        return values.byId() == ring.members();
    }

    @Override
    public String toString() {
        followRing();
        return load.toString();
    }
}
