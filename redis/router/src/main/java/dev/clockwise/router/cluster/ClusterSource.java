package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.ConnectionPolicy;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.node.BackgroundTasks;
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
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSource.class);

    private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long URGENT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_DEFERRAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Without a usable view for this long, the topology is stale, and an older view or a rebuilt cluster is accepted. */
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** How often the seeds are checked, and the endpoint type is read again. */
    private static final long REVALIDATE_NANOS = TimeUnit.SECONDS.toNanos(4);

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
    private volatile List<String> foreignSeeds = List.of();
    private ClusterIdentity identity = new ClusterIdentity();
    private long revalidatedAt;
    private long askedAt;
    private long adoptedAt;
    private int turn;

    /** The last view that waits for a disputed owner to confirm it. */
    private @Nullable ClusterView deferred;

    private long deferredAt;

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
        revalidatedAt = askedAt;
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
            var unused = BackgroundTasks.repeat(source.loop, Duration.ofNanos(URGENT_NANOS), source::tick);
            return source;
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    private ClusterView firstView() {
        Map<String, CompletableFuture<ClusterView>> answers = new LinkedHashMap<>();
        address.seeds()
                .forEach(seed -> answers.put(
                        seed,
                        CompletableFuture.completedFuture(seed)
                                .thenComposeAsync(server -> poller.ask(server, null), loop)));
        Map<String, ClusterView> views = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        answers.forEach((seed, answer) -> {
            try {
                if (answer.join().owners().isEmpty()) {
                    problems.add(seed + " knows no node with slots: name a member, or run redis-cli --cluster create");
                } else {
                    views.put(seed, answer.join());
                }
            } catch (CompletionException e) {
                problems.add(ClusterPoller.why(seed, e));
            }
        });
        if (views.isEmpty()) {
            throw new StoreException(address.toString(), "the cluster cannot be read: " + Wording.list(problems, 3));
        }
        ClusterView elected = Objects.requireNonNull(views.get(ClusterIdentity.elect(address, views)));
        views.forEach((seed, view) -> recordSeed(seed, view, elected));
        identity.recordAdopted(elected);
        return elected;
    }

    private void recordSeed(String seed, ClusterView view, ClusterView current) {
        if (identity.recordSeed(seed, view, current)) {
            LOG.warn(
                    "seed {} of {} belongs to another cluster: unless this one was rebuilt, remove the seed",
                    seed,
                    address);
        }
        foreignSeeds = identity.foreignSeeds();
    }

    private long now() {
        return loop.ticker().nanoTime();
    }

    private void tick() {
        if (now() - revalidatedAt >= REVALIDATE_NANOS) {
            revalidatedAt = now();
            address.seeds().stream().filter(seed -> !poller.isBusy(seed)).forEach(seed -> ask(seed, false));
            // Always the same member, so that nodes with different settings do not make the topology flap.
            state.members().stream().sorted().findFirst().ifPresent(server -> ask(server, true));
        } else if (deferred != null
                || state.isTroubled()
                || now() - stalledAt < CALM_NANOS
                || now() - askedAt >= CALM_NANOS) {
            askNext();
        }
    }

    /** Members are asked in turn. The seeds count too while none of them answers, because their names may lead to new ones. */
    private void askNext() {
        Set<String> known = new LinkedHashSet<>(state.members());
        if (known.isEmpty() || areMembersSilent()) {
            known.addAll(address.seeds());
        }
        List<String> servers = List.copyOf(known);
        for (int i = 0; i < servers.size(); i++) {
            String server = servers.get(Math.floorMod(turn++, servers.size()));
            if (!poller.isBusy(server)) {
                ask(server, false);
                return;
            }
        }
    }

    private boolean areMembersSilent() {
        return now() - adoptedAt > 2 * CALM_NANOS;
    }

    private boolean isStale() {
        return now() - adoptedAt > STALE_NANOS;
    }

    private void ask(String server, boolean readEndpointType) {
        askedAt = now();
        boolean isFallbackSeed = areMembersSilent() && !state.members().contains(server);
        CompletableFuture<?> unused = poller.ask(
                        server,
                        readEndpointType || isFallbackSeed ? null : state.view().endpointType())
                .thenAccept(view -> consider(server, view))
                .exceptionally(problem -> {
                    identity.recordSilent(server);
                    foreignSeeds = identity.foreignSeeds();
                    reportIfStale(ClusterPoller.why(server, problem) + "; check the nodes and the network");
                    return null;
                });
    }

    private void reportIfStale(String reason) {
        if (isStale() && !closed.get()) {
            feed.fail(new StoreException(name(), "no node reports the cluster: " + reason));
            feed.tell();
        }
    }

    private void consider(String server, ClusterView view) {
        if (address.seeds().contains(server)) {
            recordSeed(server, view, state.view());
        }
        if (view.owners().isEmpty()) {
            reportIfStale(server + " knows no node with slots; start the other nodes, or create the cluster");
        } else if (state.view().isContinuedBy(view)) {
            if ((state.members().contains(server) || areMembersSilent()) && (!state.isNewerThan(view) || isStale())) {
                adoptUnlessDisputed(view);
            }
        } else if (isStale() && identity.isRebuiltAs(view)) {
            LOG.warn(
                    "{} was rebuilt with new node ids: the router serves the new cluster, which may lack the old keys",
                    address);
            identity = new ClusterIdentity();
            deferred = null;
            foreignSeeds = List.of();
            adopt(view);
        } else {
            reportIfStale(server + " belongs to another cluster; to serve that one, restart the router");
        }
    }

    /** A view in which a live owner has lost its slots waits briefly for that owner to confirm it. */
    private void adoptUnlessDisputed(ClusterView reported) {
        ClusterView view = ClusterState.withKnownReplicas(state.view(), reported);
        view = deferred == null ? view : ClusterState.withKnownReplicas(deferred, view);
        String disputed = state.disputedOwnerIn(view).orElse(null);
        if (disputed != null && deferred == null) {
            deferredAt = now();
        }
        if (disputed != null && now() - deferredAt < MAX_DEFERRAL_NANOS) {
            deferred = view;
            askSoon(address.node(disputed));
            return;
        }
        if (deferred != null && (view.epoch() >= deferred.epoch() || state.isNewerThan(view))) {
            deferred = null;
        }
        adopt(view);
    }

    private void adopt(ClusterView view) {
        ClusterState before = state;
        ClusterState next = ClusterState.of(view, address, before);
        adoptedAt = now();
        state = next;
        identity.recordAdopted(view);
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
                    ask(node.id(), false);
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
    public boolean hasNodeId(String id) {
        return state.view().withId(id).filter(ClusterMember::hasAddress).isPresent();
    }

    /**
     * Returns the seeds that belong to another cluster.
     *
     * @hidden internal
     */
    public List<String> foreignSeeds() {
        return foreignSeeds;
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

    /**
     * {@inheritDoc}
     *
     * @hidden internal
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
    @Override
    public ConnectionPolicy connectionPolicy() {
        return new ClusterConnectionPolicy(this);
    }
}
