package dev.clockwise.mover.move;

import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.inspect.ConnectedRouters.State;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.history.CopyClaim;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.ClientName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Locks out routers and movers that use an older topology version. It raises each server's fence (the minimum version
 * for new connections), and then kills the existing outdated connections. This happens mainly during the hold.
 */
final class FenceBarrier {
    private static final int MAX_LISTED = 3;
    private static final String LAG_CAUSES =
            "it is suspended, cannot reach the store, or follows another copy of the file";

    /** How many start timeouts a live router of this topology may take to see a version, outside a hold. */
    private static final int SLOW_ROUTER_ROUNDS = 10;

    /** With more servers, only one is polled until the routers have reached it, because polling all slows them down. */
    private static final int MAX_POLLED_SERVERS = 8;

    private final MoveConnections servers;
    private final MovePublisher publisher;
    private final MoveWaiter waiter;
    private final MoveStats stats;
    private final MoveOptions options;

    /** The routers in the last listing of all servers. */
    private Set<String> knownRouters = Set.of();

    /** A router or mover connection from a server's CLIENT LIST. */
    private record Client(AsyncNodeClient server, long id, String name, long version, boolean isRouter) {}

    FenceBarrier(MoveJob job, MoveConnections servers) {
        this.servers = servers;
        this.publisher = job.publisher();
        this.waiter = job.waiter();
        this.stats = job.stats();
        this.options = job.options();
    }

    /**
     * Verifies that the routers follow the move before any server is modified. Otherwise they could not reach the moved
     * keys.
     */
    void requireRouters(long startVersion) {
        awaitFollowers(startVersion, this::mayFenceOut);
    }

    /** Waits for the routers while no requests are held, and returns those that a forced move leaves behind. */
    private Set<String> awaitFollowers(long version, Predicate<Set<String>> mayLag) {
        Predicate<List<Client>> caughtUp = routers -> mayLag.test(routersBehind(routers, version));
        for (int round = 1; ; round++) {
            long start = waiter.nanoTime();
            pollFirstServer(startTimeout(), caughtUp);
            List<Client> routers = awaitRouters(
                    startTimeout().minus(waiter.elapsedSince(start)),
                    caughtUp.and(all -> findRouterProblem(all, version).isEmpty()));
            Set<String> late = routersBehind(routers, version);
            boolean blocked = !late.isEmpty() && (!options.forced() || late.equals(names(routers)));
            if (!blocked || !late.stream().allMatch(name -> isAliveOnKnownVersion(name, routers))) {
                checkRouters(routers, version);
                return late;
            }
            String subject = "router " + Formatting.list(List.copyOf(late), MAX_LISTED);
            if (round == SLOW_ROUTER_ROUNDS) {
                throw new MoveException(subject + " has not reached version " + version + " (" + LAG_CAUSES
                        + "): repair or stop it, raise --patience if it is only slow"
                        + (late.equals(names(routers)) ? "" : ", or add --force"));
            }
            stats.reportNotice("waiting for " + subject + ", which is alive but has not seen the latest version");
        }
    }

    /** Returns whether a router is active, and serves or is leaving a version from this store's history. */
    private boolean isAliveOnKnownVersion(String name, List<Client> routers) {
        Client connection = routers.stream()
                .filter(client -> client.name().equals(name))
                .findFirst()
                .orElseThrow();
        List<ClientEntry> clients = waiter.await(connection.server().clients());
        return publisher
                .historyEntry(connection.version())
                .map(entry -> ConnectedRouters.parse(
                                clients, connection.server().node(), entry.revision())
                        .get(name))
                .filter(router -> router.state() != State.SILENT && router.state() != State.DIFFERENT)
                .isPresent();
    }

    private Duration startTimeout() {
        return options.routerTimeout().multipliedBy(3);
    }

    private void checkRouters(List<Client> routers, long startVersion) {
        findRouterProblem(routers, startVersion).ifPresent(reason -> {
            throw MoveException.retryable(reason);
        });
        Set<String> late = routersBehind(routers, startVersion);
        if (!mayFenceOut(late)) {
            throw new MoveException("router " + Formatting.list(List.copyOf(late), MAX_LISTED)
                    + " has not reached version " + startVersion + " (" + LAG_CAUSES
                    + "), and the cutover would put it out of service: repair or stop it, or add --force");
        }
    }

    private boolean mayFenceOut(Set<String> routers) {
        return routers.isEmpty() || options.forced();
    }

    /** Checks that some router has seen the move, and that each such router has connected to all targets. */
    private Optional<String> findRouterProblem(List<Client> routers, long startVersion) {
        Set<String> lagging = routersBehind(routers, startVersion);
        Set<String> following = names(routers);
        following.removeAll(lagging);
        if (following.isEmpty() && !lagging.isEmpty()) {
            return Optional.of("no router follows this topology (" + Formatting.list(List.copyOf(lagging), MAX_LISTED)
                    + " did not see the move): use the same file or store as the routers");
        }
        for (AsyncNodeClient target : servers.targets()) {
            Set<String> unconnected = new TreeSet<>(following);
            unconnected.removeAll(names(routers.stream()
                    .filter(connection -> connection.server().equals(target))
                    .toList()));
            if (!unconnected.isEmpty()) {
                return Optional.of("router " + Formatting.list(List.copyOf(unconnected), MAX_LISTED)
                        + " has no connection to " + NodeClientFactory.hostAndPort(target.node())
                        + ": see its log, and check the address, the firewall and TLS");
            }
        }
        return Optional.empty();
    }

    private static Set<String> names(List<Client> clients) {
        return clients.stream().map(Client::name).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Raises the targets' fences and kills the connections of older movers (rule M2 in specs/design/resharding.md). */
    void fenceOldMovers(long version) {
        raiseFences(servers.targets(), version);
        killOldMovers(servers.targets(), version);
        CopyClaim claim = CopyClaim.of(publisher.lastPublished().topology(), version);
        waiter.awaitAll(servers.targets(), claim::protectFromEviction);
    }

    void killOldMovers(List<AsyncNodeClient> subset, long version) {
        kill(listClients(subset), client -> !client.isRouter() && client.version() < version);
    }

    /**
     * Raises all fences and kills the connections of routers below {@code version} (rule M6). Does not wait for routers
     * below {@code startVersion}. Unless the move is forced, returns false without changes if a router has not seen
     * {@code version}.
     */
    boolean fenceOldRouters(long version, long startVersion) {
        return fenceAndKill(version, version, startVersion);
    }

    private boolean fenceAndKill(long fence, long version, long startVersion) {
        long start = waiter.nanoTime();
        Predicate<List<Client>> confirmed = routers -> allConfirm(routers, version, startVersion);
        List<Client> seen = pollFirstServer(options.routerTimeout(), confirmed);
        // One server can show that all routers have the version. Safety rests on the listing after the fences are
        // raised.
        if (seen.isEmpty() || !names(seen).equals(knownRouters) || !confirmed.test(seen)) {
            seen = awaitRouters(options.routerTimeout().minus(waiter.elapsedSince(start)), confirmed);
        }
        if (!mayFenceOut(routersBehind(seen, version))) {
            return false;
        }
        raiseFences(servers.all(), fence);
        // A connection may have been opened just before the fence was raised; give it the remaining time to update its
        // version.
        List<Client> routers = awaitRouters(options.routerTimeout().minus(waiter.elapsedSince(start)), confirmed);
        for (String router : kill(routers, client -> client.version() < version)) {
            stats.reportNotice(
                    "router " + router + " did not confirm the hold in time, so its late connections were closed");
        }
        return true;
    }

    private static boolean allConfirm(List<Client> routers, long version, long startVersion) {
        Set<String> lagging = routersBehind(routers, startVersion);
        for (Client connection : routers) {
            if (connection.version() < version && !lagging.contains(connection.name())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Waits, with a timeout, until every router that has reached {@code startVersion} has also reached {@code version}.
     */
    void awaitVersion(long version, long startVersion) {
        awaitRouters(
                options.routerTimeout(),
                routers -> routersBehind(routers, startVersion).containsAll(routersBehind(routers, version)));
    }

    /**
     * Waits until the routers are ready and reports those that lag. Then runs the fencing step once without killing
     * anything, so that class loading and each server's first fence do not lengthen the real hold.
     */
    void prepareHold(long startVersion) {
        for (String router : awaitFollowers(startVersion, Set::isEmpty)) {
            stats.reportNotice("router " + router + " has not reached version " + startVersion
                    + ", and is fenced out until it does: " + LAG_CAUSES);
        }
        fenceAndKill(startVersion, 0, startVersion);
    }

    /** Returns the routers that have no connection at or above a version. */
    private static Set<String> routersBehind(List<Client> routers, long version) {
        Set<String> names = names(routers);
        routers.stream()
                .filter(connection -> connection.version() >= version)
                .forEach(connection -> names.remove(connection.name()));
        return names;
    }

    /** In a large fleet, waits until the condition holds on one server, and returns its routers. Otherwise returns none. */
    private List<Client> pollFirstServer(Duration timeout, Predicate<List<Client>> condition) {
        return servers.all().size() > MAX_POLLED_SERVERS
                ? awaitRouters(servers.all().subList(0, 1), timeout, condition)
                : List.of();
    }

    private List<Client> awaitRouters(Duration timeout, Predicate<List<Client>> condition) {
        List<Client> routers = awaitRouters(servers.all(), timeout, condition);
        knownRouters = names(routers);
        return routers;
    }

    /** Polls the routers' connections, with increasing intervals, until the condition holds or the timeout expires. */
    private List<Client> awaitRouters(
            List<AsyncNodeClient> polled, Duration timeout, Predicate<List<Client>> condition) {
        long start = waiter.nanoTime();
        while (true) {
            List<Client> routers =
                    listClients(polled).stream().filter(Client::isRouter).toList();
            routers.forEach(this::requireSameDocument);
            if (condition.test(routers) || waiter.elapsedSince(start).compareTo(timeout) >= 0) {
                return routers;
            }
            waiter.sleep(waiter.elapsedSince(start).dividedBy(8).plusNanos(500_000));
        }
    }

    private void raiseFences(List<AsyncNodeClient> connections, long version) {
        waiter.awaitAll(
                connections.stream().filter(server -> !server.isClusterMember()).toList(),
                server -> server.raiseFence(version));
    }

    /** Kills the matching connections and returns their names. */
    private Set<String> kill(List<Client> clients, Predicate<Client> shouldKill) {
        List<Client> outdated = clients.stream().filter(shouldKill).toList();
        waiter.awaitAll(outdated, client -> client.server().execute("CLIENT", "KILL", "ID", client.id()));
        return names(outdated);
    }

    /**
     * Fails if a router's version is ahead of the topology store, because that router would appear to confirm every
     * hold.
     */
    private void requireSameDocument(Client router) {
        if (router.version() > publisher.lastPublished().version()) {
            publisher.read();
            publisher.requireCurrent(publisher.lastPublished());
            throw new MoveException("router " + router.name() + " has version " + router.version()
                    + ", so it follows another document: give all routers one source");
        }
    }

    private List<Client> listClients(List<AsyncNodeClient> connections) {
        List<List<ClientEntry>> lists = waiter.awaitAll(connections, AsyncNodeClient::clients);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < connections.size(); i++) {
            for (ClientEntry entry : lists.get(i)) {
                ClientName name = entry.name();
                // Skip connections without a version: they only serve subscriptions or announce a router's topology,
                // and access no keys.
                if (name.hasVersion()) {
                    clients.add(
                            new Client(connections.get(i), entry.id(), name.owner(), name.version(), !name.isMover()));
                }
            }
        }
        return clients;
    }
}
