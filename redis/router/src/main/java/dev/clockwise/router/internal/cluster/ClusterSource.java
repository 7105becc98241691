package dev.clockwise.router.internal.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.internal.transport.NettyVersion;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.NoActiveNode;
import dev.clockwise.topology.internal.TopologyFeed;
import dev.clockwise.topology.internal.store.StoreException;
import dev.clockwise.topology.internal.text.Formatting;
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
 * Follows the topology of a Redis Cluster. A router that uses this source follows redirects and leaves failover to the
 * cluster.
 *
 * <pre>{@code
 * try (ClusterSource cluster = ClusterSource.open("cluster://10.0.0.1:6379,10.0.0.2:6379");
 *         Router router = Router.connect(cluster)) {
 *     router.set("user:42", "hello").join();
 * }
 * }</pre>
 *
 * <p>The nodes of the topology are the primaries, with {@code HOST:PORT} as their ids. Versions count the changes that
 * this source has seen, so they differ between processes. The source runs one background thread. Thread-safe.
 */
public final class ClusterSource implements TopologySource, ClusterFeed {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSource.class);

    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FAST_POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_DEFERRAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Time without a usable view after which the topology is stale. An older view or a rebuilt cluster is then
     * accepted.
     */
    private static final long STALE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** How often the seeds are checked, and the endpoint type is read again. */
    private static final long REVALIDATE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final ClusterAddress address;
    private final UnaryOperator<NodeOptions> options;
    private final EventLoops loops;
    private final EventLoop loop;
    private final ClusterPoller poller;
    private final TopologyFeed feed;
    private final MemberAddresses addresses = new MemberAddresses();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile ClusterState state;
    private volatile long redirectedAtNanos;
    private volatile long stalledAtNanos;
    private volatile List<String> foreignSeeds = List.of();
    private volatile boolean staleSeeds;
    private ClusterIdentity identity = new ClusterIdentity();
    private long revalidatedAtNanos;
    private long polledAtNanos;
    private long adoptedAtNanos;
    private int nextServerIndex;

    /** The latest view that is waiting for confirmation from an owner that appears to have lost its slots. */
    private @Nullable ClusterView deferredView;

    private long deferredAtNanos;

    private ClusterSource(ClusterAddress address, UnaryOperator<NodeOptions> options, EventLoops loops) {
        this.address = address;
        this.options = options;
        this.loops = loops;
        this.loop = loops.loops().get(0);
        this.poller =
                new ClusterPoller(address, loops, loop, address.withTls(options.apply(NodeOptions.of("clockwise"))));
        this.state = ClusterState.of(fetchInitialView(), address, null);
        this.feed = new TopologyFeed(address.toString(), Revision.of(state.topology()));
        polledAtNanos = now();
        adoptedAtNanos = polledAtNanos;
        revalidatedAtNanos = polledAtNanos;
        redirectedAtNanos = polledAtNanos - POLL_INTERVAL_NANOS;
        stalledAtNanos = redirectedAtNanos;
    }

    /**
     * Connects to the cluster at {@code cluster://HOST:PORT,HOST:PORT} and starts polling its topology.
     *
     * @throws StoreException if the URI is invalid, or no seed reports a cluster with assigned slots
     */
    public static ClusterSource open(String uri) {
        return open(uri, UnaryOperator.identity());
    }

    /** Like {@link #open(String)}, with customized connection options such as trusted certificates. */
    public static ClusterSource open(String uri, UnaryOperator<NodeOptions> options) {
        NettyVersion.requireSupported();
        ClusterAddress address = ClusterAddress.parse(uri);
        EventLoops loops = EventLoops.start("clockwise-cluster", 1);
        try {
            ClusterSource source = new ClusterSource(address, options, loops);
            var unused = BackgroundTasks.repeat(source.loop, Duration.ofNanos(FAST_POLL_INTERVAL_NANOS), source::tick);
            return source;
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    private ClusterView fetchInitialView() {
        Map<String, CompletableFuture<ClusterView>> replies = new LinkedHashMap<>();
        address.seeds()
                .forEach(seed -> replies.put(
                        seed,
                        CompletableFuture.completedFuture(seed)
                                .thenComposeAsync(server -> poller.fetchView(server, null), loop)));
        Map<String, ClusterView> views = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        replies.forEach((seed, reply) -> {
            try {
                if (reply.join().owners().isEmpty()) {
                    problems.add(seed + " reports no assigned slots: use a cluster member as the seed, or run redis-cli"
                            + " --cluster create");
                } else {
                    views.put(seed, reply.join());
                }
            } catch (CompletionException e) {
                problems.add(ClusterPoller.describeFailure(seed, e));
            }
        });
        if (views.isEmpty()) {
            throw new StoreException(address.toString(), "the cluster cannot be read: " + Formatting.list(problems, 3));
        }
        String selectedSeed = ClusterIdentity.selectSeed(address, views);
        ClusterView selected = confirmOwnAddress(selectedSeed, Objects.requireNonNull(views.get(selectedSeed)));
        views.forEach((seed, view) -> recordSeed(seed, view, selected));
        identity.recordAdopted(selected);
        return selected;
    }

    /** Asks a peer about a seed that reports another address for itself. The seed may have moved, or be an alias. */
    private ClusterView confirmOwnAddress(String seed, ClusterView view) {
        return view.members().stream()
                .filter(peer -> !view.self().server().equals(seed)
                        && !peer.equals(view.self())
                        && peer.hasAddress()
                        && !peer.isSuspected())
                .findFirst()
                .map(peer -> CompletableFuture.completedFuture(peer.server())
                        .thenComposeAsync(server -> poller.fetchView(server, view.endpointType()), loop)
                        .thenApply(view::withOwnAddressFrom)
                        .exceptionally(unreachable -> view)
                        .join())
                .orElse(view);
    }

    private void recordSeed(String seed, ClusterView view, ClusterView current) {
        if (identity.recordSeed(seed, view, current)) {
            LOG.warn(
                    "seed {} of {} belongs to another cluster: remove the seed, unless the cluster was rebuilt",
                    seed,
                    address);
        }
        foreignSeeds = identity.foreignSeeds();
    }

    private long now() {
        return LoopClock.nanoTime(loop);
    }

    private void tick() {
        if (now() - revalidatedAtNanos >= REVALIDATE_INTERVAL_NANOS) {
            revalidatedAtNanos = now();
            address.seeds().stream()
                    .filter(seed -> !poller.hasPendingRequest(seed))
                    .forEach(seed -> poll(seed, false));
            // Always read the endpoint type from the same member, so that nodes with different settings do not make the
            // topology flap.
            state.members().stream().sorted().findFirst().ifPresent(server -> poll(server, true));
        } else if (deferredView != null
                || state.hasSuspectedPrimary()
                || now() - stalledAtNanos < POLL_INTERVAL_NANOS
                || now() - polledAtNanos >= POLL_INTERVAL_NANOS) {
            pollNext();
        }
    }

    /**
     * Polls the next member in round-robin order. If no member has recently returned a usable view, the seeds are included too, because their
     * DNS names may resolve to new members.
     */
    private void pollNext() {
        Set<String> known = new LinkedHashSet<>(state.members());
        if (known.isEmpty() || areMembersUnresponsive()) {
            known.addAll(address.seeds());
        }
        List<String> servers = List.copyOf(known);
        for (int i = 0; i < servers.size(); i++) {
            String server = servers.get(Math.floorMod(nextServerIndex++, servers.size()));
            if (!poller.hasPendingRequest(server)) {
                poll(server, false);
                return;
            }
        }
    }

    private boolean areMembersUnresponsive() {
        return now() - adoptedAtNanos > 2 * POLL_INTERVAL_NANOS;
    }

    private boolean isStale() {
        return now() - adoptedAtNanos > STALE_TIMEOUT_NANOS;
    }

    private void poll(String server, boolean readEndpointType) {
        polledAtNanos = now();
        boolean isFallbackSeed = areMembersUnresponsive() && !state.members().contains(server);
        CompletableFuture<?> unused = poller.fetchView(
                        server,
                        readEndpointType || isFallbackSeed ? null : state.view().endpointType())
                .thenAccept(view -> onView(server, view))
                .exceptionally(error -> {
                    identity.recordUnresponsive(server);
                    addresses.recordPoll(server, "", state.view());
                    foreignSeeds = identity.foreignSeeds();
                    reportIfStale(ClusterPoller.describeFailure(server, error) + "; check the nodes and the network");
                    return null;
                });
    }

    private void reportIfStale(String reason) {
        if (isStale() && !closed.get()) {
            feed.fail(new StoreException(name(), "cannot refresh the cluster topology: " + reason));
            feed.tell();
        }
    }

    private void onView(String server, ClusterView view) {
        addresses.recordPoll(server, view.self().id(), state.view());
        if (address.seeds().contains(server)) {
            recordSeed(server, view, state.view());
        }
        if (view.owners().isEmpty()) {
            reportIfStale(server + " reports no assigned slots; start the other nodes, or create the cluster");
        } else if (state.view().isSameCluster(view)
                || (areMembersUnresponsive() && state.view().mayHaveShrunkTo(view))) {
            if ((state.members().contains(server) || areMembersUnresponsive())
                    && (!state.isNewerThan(view) || isStale())) {
                adoptUnlessDisputed(addresses.correct(server, view, state.view()));
            }
        } else if (isStale() && identity.isRebuiltAs(view)) {
            LOG.warn(
                    "{} was rebuilt with new node ids: the router serves the new cluster, which may lack the old keys",
                    address);
            identity = new ClusterIdentity();
            deferredView = null;
            foreignSeeds = List.of();
            adopt(view);
        } else {
            reportIfStale(server + " belongs to another cluster; to switch to that cluster, restart the router");
        }
    }

    /**
     * Adopts a view. If the view shows that a live owner has lost its slots, first waits briefly for that owner to
     * confirm.
     */
    private void adoptUnlessDisputed(ClusterView reported) {
        ClusterView view = ClusterState.withKnownReplicas(state.view(), reported);
        view = deferredView == null ? view : ClusterState.withKnownReplicas(deferredView, view);
        String disputed = state.disputedOwnerIn(view).orElse(null);
        if (disputed != null && deferredView == null) {
            deferredAtNanos = now();
        }
        if (disputed != null && now() - deferredAtNanos < MAX_DEFERRAL_NANOS) {
            deferredView = view;
            schedulePoll(address.node(disputed));
            return;
        }
        if (deferredView != null && (view.epoch() >= deferredView.epoch() || state.isNewerThan(view))) {
            deferredView = null;
        }
        adopt(view);
    }

    private void adopt(ClusterView view) {
        ClusterState before = state;
        ClusterState next = ClusterState.of(view, address, before);
        adoptedAtNanos = now();
        state = next;
        identity.recordAdopted(view);
        staleSeeds = address.seeds().stream().noneMatch(seed -> identity.isMemberSeed(seed, view));
        Revision current = feed.current();
        feed.adopt(next.differsFrom(before) ? current.then(next.topology()) : current);
        feed.tell();
        poller.closeAllExcept(next.members());
    }

    @Override
    public void redirected(Node from) {
        if (now() - redirectedAtNanos >= POLL_INTERVAL_NANOS) {
            redirectedAtNanos = now();
            schedulePoll(from);
        }
    }

    @Override
    public void stalled(@Nullable Node responsiveNode) {
        boolean pollDue = now() - stalledAtNanos >= FAST_POLL_INTERVAL_NANOS;
        if (pollDue) {
            stalledAtNanos = now();
        }
        if (pollDue && responsiveNode != null) {
            schedulePoll(responsiveNode);
        }
    }

    private void schedulePoll(Node node) {
        try {
            loop.execute(() -> {
                if (!poller.hasPendingRequest(node.id())) {
                    poll(node.id(), false);
                }
            });
        } catch (RejectedExecutionException afterClose) {
            // The source is closed and keeps its last topology.
        }
    }

    @Override
    public @Nullable Node primaryAt(String server, Node from) {
        return state.primaries()
                .get(server.startsWith(":") ? NodeAddress.of(from).host() + server : server);
    }

    @Override
    public boolean isReplaced(Node node) {
        ClusterState current = state;
        return current.failing().contains(node.id()) || current.replaced().contains(node.id());
    }

    @Override
    public boolean isMember(Node node) {
        return state.members().contains(node.id());
    }

    @Override
    public List<Node> replicasOf(Node primary) {
        List<ClusterMember> members = state.view().members();
        return members.stream()
                .filter(member -> member.server().equals(primary.id()))
                .flatMap(owner ->
                        members.stream().filter(member -> member.primaryId().equals(owner.id())))
                .map(member -> address.node(member.server()))
                .filter(this::isMember)
                .toList();
    }

    @Override
    public boolean hasNodeId(String id) {
        return state.view().findMember(id).filter(ClusterMember::hasAddress).isPresent();
    }

    /** Returns the seeds that belong to another cluster. */
    public List<String> foreignSeeds() {
        return foreignSeeds;
    }

    /** Returns whether no seed leads to a member, so that a restarted router would not find the cluster. */
    public boolean hasStaleSeeds() {
        return staleSeeds;
    }

    @Override
    public NodeOptions secured(NodeOptions base) {
        return address.withTls(options.apply(base));
    }

    @Override
    public Duration failoverWait() {
        return address.failoverWait();
    }

    /** Returns the view from which the current topology was built. */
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

    /** Returns the most recently polled topology, which is at most half a second old while the nodes are responding. */
    @Override
    public CompletionStage<Revision> read() {
        return CompletableFuture.completedStage(current());
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    /** Returns an empty list, because Redis Cluster keeps no topology history. */
    @Override
    public List<HistoryEntry> history(long firstVersion, long lastVersion) {
        return List.of();
    }

    @Override
    public Subscription watch(Listener listener) {
        return feed.watch(listener);
    }

    /** Always fails, because a cluster's topology can be changed only by migrating slots. */
    @Override
    public CompletionStage<Revision> propose(
            long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                name() + " manages its own topology: change it with clockwise move; nothing was changed"));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            feed.close();
            loops.close();
        }
    }
}
