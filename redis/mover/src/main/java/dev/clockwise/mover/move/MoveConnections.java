package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.ClusterMembers;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.mover.key.KeyDeleter;
import dev.clockwise.mover.key.KeyLocator;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.identity.MarkWriter;
import dev.clockwise.router.internal.identity.Purpose;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * One connection to each server of a move. The connections are opened at the start and kept open, because they cannot
 * be reopened later: each is tied to the topology version at which the move started, and the cutover raises the
 * servers' minimum version for new connections.
 */
final class MoveConnections implements AutoCloseable {
    private final MoveJob job;
    private final NodeClientFactory clientFactory;
    private final Participants participants;
    private final Map<String, AsyncNodeClient> clients = new LinkedHashMap<>();

    MoveConnections(MoveJob job, Revision revision, Participants participants) {
        this(job, revision, participants, ClusterMembers.NONE);
    }

    MoveConnections(MoveJob job, Revision revision, Participants participants, ClusterMembers members) {
        this.job = job;
        this.clientFactory = job.newClientFactory(revision, members);
        this.participants = participants;
        participants.all().forEach(node -> clients.put(MovingKeys.server(node), clientFactory.newClient(node)));
    }

    Participants participants() {
        return participants;
    }

    NodeClientFactory clientFactory() {
        return clientFactory;
    }

    List<AsyncNodeClient> all() {
        return List.copyOf(clients.values());
    }

    List<AsyncNodeClient> sources() {
        return connectionTo(participants.sources());
    }

    List<AsyncNodeClient> targets() {
        return connectionTo(participants.targets());
    }

    AsyncNodeClient connectionTo(Node node) {
        return Objects.requireNonNull(clients.get(MovingKeys.server(node)));
    }

    private List<AsyncNodeClient> connectionTo(List<Node> subset) {
        return subset.stream().map(this::connectionTo).toList();
    }

    /** Pings all servers, and returns the failure of each one that does not respond. */
    Map<AsyncNodeClient, MoveException> findUnreachable() {
        Map<AsyncNodeClient, MoveException> failures = new ConcurrentHashMap<>();
        job.waiter()
                .awaitAll(
                        all(),
                        client -> client.execute("PING").handle((pong, error) -> {
                            if (error != null && error.getCause() instanceof MoveException failure) {
                                failures.put(client, failure);
                            }
                            return client;
                        }));
        return failures;
    }

    /**
     * Verifies that the servers are distinct primaries. Call this before deleting, so that a delete cannot reach the
     * key's owner through an alias or replication.
     */
    void requireDistinctPrimaries(Set<AsyncNodeClient> except) {
        List<AsyncNodeClient> all =
                all().stream().filter(client -> !except.contains(client)).toList();
        List<Map.Entry<String, String>> rolesByRunId = job.waiter()
                .awaitAll(
                        all,
                        client -> client.infoField("server", "run_id")
                                .thenCombine(client.infoField("replication", "role"), Map::entry));
        List<String> runIds = rolesByRunId.stream().map(Map.Entry::getKey).toList();
        for (int i = 0; i < all.size(); i++) {
            StrayKeyRemoval.requirePrimary(
                    all.get(i).node(), rolesByRunId.get(i).getValue());
            int first = runIds.indexOf(runIds.get(i));
            if (first != i) {
                throw new MoveException(
                        NodeClientFactory.hostAndPort(all.get(first).node()) + " and "
                                + NodeClientFactory.hostAndPort(all.get(i).node())
                                + " are the same server: use one address for it");
            }
        }
    }

    /**
     * Verifies that each server has the data that a revision expects, and is not a foreign server that has taken the
     * address since an earlier step. Call this before writing.
     */
    List<Verdict> requireOwnData(Revision revision, List<AsyncNodeClient> subset) {
        ServerIdentities identities = new ServerIdentities(job.identityVerifier(), revision, job.source()::history);
        List<AsyncNodeClient> standalone =
                subset.stream().filter(client -> !client.isClusterMember()).toList();
        List<Verdict> verdicts = job.waiter().awaitAll(standalone, identities::check).stream()
                .map(first -> identities.decide(first, Purpose.MOVE))
                .toList();
        for (Verdict verdict : verdicts) {
            if (!verdict.isTrusted()) {
                throw new MoveException(identities.describe(verdicts));
            }
            job.identityVerifier().record(revision, verdict);
        }
        return verdicts;
    }

    /** Verifies all servers of an unreplicated move, and marks them for their nodes before and after the move. */
    void verifyAndMark(Revision copying) {
        MarkWriter marks = new MarkWriter(job.identityVerifier());
        job.waiter()
                .awaitAll(
                        requireOwnData(copying, all()),
                        verdict -> marks.update(
                                copying, verdict, connectionTo(verdict.node()).withRawErrors(), false));
    }

    /**
     * Deletes the keys that a move takes off the given servers, in all databases. Other keys, including stray ones, are
     * kept.
     *
     * @param revision deletion stops as soon as a newer revision is seen
     * @param beforeDatabase runs in the mover's thread before each database; may throw to abort
     * @param permits see {@link KeyDeleter#setPermits}
     * @param onDeleted called in the event loop with the size of each batch; see {@link KeyDeleter}
     */
    void deleteLeavingKeys(
            List<AsyncNodeClient> subset,
            MovingKeys leaving,
            KnownKeys known,
            Revision revision,
            Runnable beforeDatabase,
            Supplier<CompletableFuture<?>> permits,
            LongConsumer onDeleted) {
        for (int database : databasesInUse(subset, revision.topology().databases())) {
            beforeDatabase.run();
            job.waiter().awaitAll(subset, serverClient -> {
                Node node = serverClient.node();
                AsyncNodeClient client =
                        database == serverClient.database() ? serverClient : clientFactory.newClient(node, database);
                String server = MovingKeys.server(node);
                KeyLocator locator = new KeyLocator(leaving);
                KeyDeleter deleter = new KeyDeleter(
                        clientFactory,
                        client,
                        page -> locator.leaving(server, page),
                        job.options().throttle(),
                        onDeleted);
                deleter.setPermits(permits);
                BooleanSupplier isCurrent = () -> job.publisher().isCurrent(revision);
                return known.movedFrom(node, database)
                        .map(pages -> deleter.deleteAmong(pages, isCurrent))
                        .orElseGet(() -> deleter.deleteScanned(isCurrent))
                        .whenComplete((deleted, error) -> {
                            if (!client.equals(serverClient)) {
                                client.close();
                            }
                        });
            });
        }
        job.publisher().requireCurrent(revision);
    }

    /** Returns database 0, and each other database below {@code count} in which one of the servers has keys. */
    Set<Integer> databasesInUse(List<AsyncNodeClient> subset, int count) {
        if (count == 1) {
            return Set.of(0);
        }
        Set<Integer> databases = new TreeSet<>();
        job.waiter()
                .awaitAll(subset, client -> client.info("keyspace"))
                .forEach(info -> databases.addAll(info.databasesInUse(count).keySet()));
        return databases;
    }

    /**
     * Publishes the cutover marker for keyspace notification filters. Errors are ignored, because the preflight check
     * reports missing permissions.
     */
    void announceCutover(long holdVersion) {
        byte[][] arguments = RespConversions.command("PUBLISH", Notifications.CUTOVER_CHANNEL, holdVersion);
        job.waiter().awaitAll(all(), client -> client.send(arguments));
    }

    /** Keeps the connections from being closed as idle, and the fences from being evicted as unused. */
    void keepAlive() {
        for (AsyncNodeClient client : clients.values()) {
            // A failure surfaces with the next command.
            CompletableFuture<?> unused =
                    client.isClusterMember() ? client.execute("PING") : client.send(Fence.readCommand());
        }
    }

    @Override
    public void close() {
        job.waiter().setPeriodicTask(() -> {});
        job.waiter().awaitIgnoringStop(clientFactory.abort());
    }
}
