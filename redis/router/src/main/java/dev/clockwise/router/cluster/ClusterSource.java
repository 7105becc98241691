package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.NoActiveNode;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologyFeed;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreException;
import dev.clockwise.topology.text.Wording;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the topology of a Redis Cluster. A router on this source follows redirects, and leaves failover to the cluster.
 *
 * <pre>{@code
 * try (ClusterSource cluster = ClusterSource.open("cluster://10.0.0.1:6379,10.0.0.2:6379");
 *         Router router = Router.connect(cluster)) {
 *     router.set("user:42", "hello").join();
 * }
 * }</pre>
 *
 * <p>The nodes of the topology are the primaries, with {@code HOST:PORT} as their ids. Versions count the changes that this
 * source has seen, so they differ between processes. It has one thread. Thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on methods
public final class ClusterSource implements TopologySource, ClusterFeed {

    private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long URGENT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** So long only older views must come until one is believed. Then the cluster was probably created anew. */
    private static final long OLDER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterAddress address;
    private final UnaryOperator<NodeOptions> options;
    private final EventLoops loops;
    private final EventLoop loop;
    private final ClusterPoller poller;
    private final TopologyFeed feed;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile ClusterState state;
    private volatile long redirectedAt;
    private volatile long stalledAt;
    private long askedAt;
    private long adoptedAt;
    private int turn;
    private boolean deferred;

    private ClusterSource(ClusterAddress address, UnaryOperator<NodeOptions> options, EventLoops loops) {
        this.address = address;
        this.options = options;
        this.loops = loops;
        this.loop = loops.loops().get(0);
        this.poller =
                new ClusterPoller(address, loops, loop, address.secured(options.apply(NodeOptions.of("clockwise"))));
        this.state = ClusterState.of(firstView(), address, null);
        this.feed = new TopologyFeed(address.toString(), Revision.of(state.topology()));
        askedAt = now();
        adoptedAt = askedAt;
        redirectedAt = askedAt - CALM_NANOS;
        stalledAt = redirectedAt;
    }

    /**
     * Reads the cluster at {@code cluster://HOST:PORT,HOST:PORT}, and follows it.
     *
     * @throws StoreException if the name is wrong, or none of these servers reports a cluster with slots
     */
    public static ClusterSource open(String name) {
        return open(name, UnaryOperator.identity());
    }

    /** The same with other options for the connections, such as the authorities of TLS. */
    public static ClusterSource open(String name, UnaryOperator<NodeOptions> options) {
        ClusterAddress address = ClusterAddress.parse(name);
        EventLoops loops = EventLoops.start("clockwise-cluster", 1);
        try {
            ClusterSource source = new ClusterSource(address, options, loops);
            Future<?> unused =
                    source.loop.scheduleWithFixedDelay(source::tick, URGENT_NANOS, URGENT_NANOS, TimeUnit.NANOSECONDS);
            return source;
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    private ClusterView firstView() {
        List<String> problems = new ArrayList<>();
        for (String seed : address.seeds()) {
            try {
                ClusterView view = CompletableFuture.completedFuture(seed)
                        .thenComposeAsync(poller::ask, loop)
                        .join();
                if (hasSlots(view)) {
                    return view;
                }
                problems.add(seed + " knows no node with slots: name a member, or run redis-cli --cluster create");
            } catch (CompletionException e) {
                problems.add(ClusterPoller.why(seed, e));
            }
        }
        throw new StoreException(address.toString(), "the cluster cannot be read: " + Wording.list(problems, 3));
    }

    private static boolean hasSlots(ClusterView view) {
        return view.primaries().stream().anyMatch(member -> !member.slots().isEmpty());
    }

    private long now() {
        return loop.ticker().nanoTime();
    }

    private void tick() {
        if (deferred || state.isTroubled() || now() - stalledAt < CALM_NANOS || now() - askedAt >= CALM_NANOS) {
            askNext();
        }
    }

    /** Members are asked in turn. The seeds count too while none of them answers, because their names may lead to new ones. */
    private void askNext() {
        Set<String> known = new LinkedHashSet<>(state.members());
        if (known.isEmpty() || now() - adoptedAt > 2 * CALM_NANOS) {
            known.addAll(address.seeds());
        }
        List<String> servers = List.copyOf(known);
        for (int i = 0; i < servers.size(); i++) {
            String server = servers.get(Math.floorMod(turn++, servers.size()));
            if (!poller.isBusy(server)) {
                ask(server);
                return;
            }
        }
    }

    private void ask(String server) {
        askedAt = now();
        CompletableFuture<?> unused = poller.ask(server)
                .thenAccept(this::consider)
                .exceptionally(problem -> {
                    if (now() - adoptedAt > OLDER_NANOS && !closed.get()) {
                        feed.fail(new StoreException(
                                name(), "no node reports the cluster: check the nodes and the network"));
                        feed.tell();
                    }
                    return null;
                });
    }

    private void consider(ClusterView view) {
        ClusterState before = state;
        if (!hasSlots(view) || (before.isNewerThan(view) && now() - adoptedAt < OLDER_NANOS)) {
            return;
        }
        ClusterState next = ClusterState.of(view, address, before);
        // In a planned failover the old primary learns of its successor within milliseconds, and then redirects its
        // commands.
        deferred = !deferred
                && next.replaced().stream()
                        .anyMatch(server -> !before.replaced().contains(server)
                                && !before.failing().contains(server));
        if (deferred) {
            return;
        }
        adoptedAt = now();
        state = next;
        Revision current = feed.current();
        feed.adopt(next.differsFrom(before) ? current.then(next.topology()) : current);
        feed.tell();
        poller.keepOnly(next.members());
    }

    /** @hidden internal */
    @Override
    public void redirected(Node from) {
        if (now() - redirectedAt >= CALM_NANOS) {
            redirectedAt = now();
            askSoon(from);
        }
    }

    /** @hidden internal */
    @Override
    public void stalled(@Nullable Node answering) {
        boolean first = now() - stalledAt >= URGENT_NANOS;
        if (first) {
            stalledAt = now();
        }
        if (first && answering != null) {
            askSoon(answering);
        }
    }

    private void askSoon(Node node) {
        try {
            loop.execute(() -> {
                if (!poller.isBusy(node.id())) {
                    ask(node.id());
                }
            });
        } catch (RejectedExecutionException afterClose) {
            // The last topology stays.
        }
    }

    /** @hidden internal */
    @Override
    public @Nullable Node primaryAt(String server, Node from) {
        return state.primaries()
                .get(server.startsWith(":") ? NodeAddress.of(from).host() + server : server);
    }

    /** @hidden internal */
    @Override
    public boolean isReplaced(Node node) {
        ClusterState now = state;
        return now.failing().contains(node.id()) || now.replaced().contains(node.id());
    }

    /** @hidden internal */
    @Override
    public boolean isMember(Node node) {
        return state.members().contains(node.id());
    }

    /** @hidden internal */
    @Override
    public NodeOptions secured(NodeOptions given) {
        return address.secured(options.apply(given));
    }

    /** @hidden internal */
    @Override
    public Duration failoverWait() {
        return address.failoverWait();
    }

    /**
     * The view that the topology was made from.
     *
     * @hidden internal
     */
    public ClusterView view() {
        return state.view();
    }

    @Override
    public Revision current() {
        return feed.current();
    }

    @Override
    public String name() {
        return address.toString();
    }

    /** Gives the topology that was read last. That is at most half a second old while the nodes answer. */
    @Override
    public CompletionStage<Revision> read() {
        return CompletableFuture.completedStage(current());
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    /** A cluster has no history. */
    @Override
    public List<HistoryEntry> history(long first, long last) {
        return List.of();
    }

    @Override
    public Subscription watch(Listener listener) {
        return feed.watch(listener);
    }

    /** Always fails: only a move of slots changes a cluster. */
    @Override
    public CompletionStage<Revision> propose(
            long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                name() + " keeps its own topology: change it with clockwise move; nothing was changed"));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            feed.close();
            loops.close();
        }
    }
}
