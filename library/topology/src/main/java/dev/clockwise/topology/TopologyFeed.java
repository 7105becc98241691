package dev.clockwise.topology;

import dev.clockwise.topology.TopologySource.Listener;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every {@link TopologySource} does with the topologies that it finds: keeps the last good one, lets no version run
 * back, and notifies the listeners.
 *
 * <p>Thread-safe. Finding ({@link #adopt}, {@link #fail}) and reporting ({@link #tell}) are two steps, so that a
 * source finds within its own locks and reports outside them. Listeners are informed by one thread at a time; one that is
 * slow delays the others but piles nothing up, as each hears of the latest state only.
 */
public final class TopologyFeed implements AutoCloseable {

    /*
     * A listener's progress is the state that it saw last. Whoever changes the state raises `pending`; the one who
     * raised it from zero notifies all listeners whatever they have not heard, until `pending` has not moved meanwhile. So
     * reporting needs no lock and no queue, and a change made by a listener is informed by the loop that called it.
     */

    private static final Logger LOG = LoggerFactory.getLogger(TopologyFeed.class);
    private static final int MOST_LOGGED = 64;

    /** A topology that holds, and the problem of the update after it, if that failed. */
    private record State(Revision revision, @Nullable RuntimeException problem) {}

    private final class Subscriber implements Subscription {
        private final Listener listener;
        private long version = -1;
        private @Nullable RuntimeException problem;
        private volatile boolean closed;

        Subscriber(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void close() {
            closed = true;
            subscriptions.remove(this);
        }
    }

    private final String name;
    private final List<Subscriber> subscriptions = new CopyOnWriteArrayList<>();
    private final AtomicInteger pending = new AtomicInteger();
    private volatile State state;

    /** The problems that were logged since the last good document. */
    private final Set<String> logged = new HashSet<>();

    /**
     * A feed that begins with a topology.
     *
     * @param name what messages call the source
     */
    public TopologyFeed(String name, Revision first) {
        this.name = name;
        this.state = new State(first, null);
    }

    /** The last good topology. */
    public Revision current() {
        return state.revision;
    }

    /** See {@link TopologySource#watch}. */
    public Subscription watch(Listener listener) {
        Subscriber subscriber = new Subscriber(listener);
        subscriptions.add(subscriber);
        tell();
        return subscriber;
    }

    /**
     * Takes a topology that was found: it holds from now on if its version is above that of the current one, and changes
     * nothing if it equals it.
     *
     * @throws DocumentException if its version is lower, or the same with another content; the current one stays
     */
    public void adopt(Revision found) {
        adopt(found, null);
    }

    /** The same, but {@code remaining} is a problem that a good document does not end. */
    synchronized void adopt(Revision found, @Nullable RuntimeException remaining) {
        Revision current = state.revision;
        boolean same = found.equals(current);
        if (found.version() <= current.version() && !same) {
            throw refused(current, found);
        }
        if (remaining != null) {
            fail(remaining);
        } else if (state.problem != null) {
            LOG.info("{} is good again, at version {}", name, found.version());
            logged.clear();
        }
        state = new State(same ? current : found, remaining == null ? null : state.problem);
    }

    /** Whoever has only ever written an epoch gets a message about the epoch. */
    private DocumentException refused(Revision current, Revision found) {
        boolean onlyEpochs = current.version() == current.topology().epoch()
                && found.version() == found.topology().epoch();
        String field = onlyEpochs ? "epoch" : "version";
        String problem;
        if (found.version() < current.version()) {
            problem = field + " must not run back from " + current.version() + " (was " + found.version() + ")";
        } else if (found.topology().epoch() > current.topology().epoch()) {
            problem = "a change must raise the version, not only the epoch (was still version " + found.version() + ")";
        } else {
            problem = "a change must raise the " + field + " (was " + found.version() + " with another content)";
        }
        String remedy = current.version() == Long.MAX_VALUE
                ? "no higher " + field + " exists, so " + Wording.startLower(field)
                : (onlyEpochs ? "set it to " : "write version: ") + (current.version() + 1) + " or more";
        return new DocumentException(name, problem + ": " + remedy); // the log adds which topology stays in use
    }

    /** Notes that an update failed; the current revision stays. A problem that lasts is logged and reported once. */
    public synchronized void fail(RuntimeException problem) {
        String message = String.valueOf(problem.getMessage());
        if (logged.size() == MOST_LOGGED) {
            logged.clear();
        }
        if (logged.add(message)) {
            LOG.warn("topology update failed, version {} stays in use: {}", state.revision.version(), message);
        }
        if (state.problem == null || !message.equals(state.problem.getMessage())) {
            state = new State(state.revision, problem);
        }
    }

    /** Informs every listener what it has not heard, unless another call is doing so and will. Call it outside locks. */
    public void tell() {
        if (pending.getAndIncrement() > 0) {
            return;
        }
        int seen = 1;
        do {
            for (Subscriber subscriber : subscriptions) {
                report(subscriber, state);
            }
            seen = pending.addAndGet(-seen);
        } while (seen > 0);
    }

    private static void report(Subscriber subscriber, State state) {
        boolean isNew = subscriber.version < state.revision.version();
        if (isNew) {
            subscriber.version = state.revision.version();
            call(subscriber, listener -> listener.onRevision(state.revision));
        }
        RuntimeException problem = state.problem;
        if (subscriber.problem != problem) {
            subscriber.problem = problem;
            if (problem != null) {
                call(subscriber, listener -> listener.onError(problem));
            } else if (!isNew) {
                call(subscriber, Listener::onRecovery);
            }
        }
    }

    private static void call(Subscriber subscriber, Consumer<Listener> call) {
        if (subscriber.closed) {
            return;
        }
        try {
            call.accept(subscriber.listener);
        } catch (Throwable e) {
            // Even an Error: if it came through here, nobody would be notified any more.
            LOG.error("a topology listener failed, the others go on", e);
        }
    }

    /** Ends all subscriptions. */
    @Override
    public void close() {
        subscriptions.forEach(Subscriber::close);
    }
}
