package dev.clockwise.mover.audit;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.identity.IncarnationNames;
import dev.clockwise.router.internal.identity.Purpose;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Scans the servers of a topology for stray keys: keys on a server that should not store them. Under replication, it
 * also compares the in-sync copies. An audit keeps its connections and the stray key names until it is closed. Methods
 * block. Not thread-safe.
 */
public final class Audit implements AutoCloseable {
    /** Memory limit for stray key names. Further stray keys are counted but not stored. */
    private static final long MAX_KEY_MEMORY_BYTES = 128 << 20;

    private static final int KEY_OVERHEAD_BYTES = 120;
    private static final int MAX_EXAMPLES = 3;

    private final Revision revision;
    private final Placement placement;
    private final NodeClientFactory clientFactory;

    /** The replication state, or null if the topology is not replicated. */
    private final @Nullable Membership membership;

    private final Set<String> notInSync;
    private final ReplicaComparator comparator;
    private final List<Server> servers = new ArrayList<>();
    private final Map<String, Server> byNode = new HashMap<>();
    private long remainingBytes = MAX_KEY_MEMORY_BYTES;

    /**
     * The result for one server.
     *
     * @param ids the ids of the nodes that point to this server; usually one
     * @param seen the number of keys scanned
     * @param stray the number of keys that belong on another server
     * @param onlyCopies the number of stray keys that their primary does not have
     * @param examples the first stray keys, escaped for display
     * @param complete whether all keys were scanned; out-of-sync nodes are skipped
     * @param problem why the server could not be read, or null
     * @param unserved the number of keys in databases beyond the topology's count, which are never scanned
     */
    public record ServerResult(
            List<String> ids,
            long seen,
            long stray,
            long onlyCopies,
            List<String> examples,
            boolean complete,
            @Nullable String problem,
            long unserved) {}

    record StrayKey(int database, Value.Text name) {
        String describe() {
            return (database == 0 ? "" : "[db" + database + "] ")
                    + Formatting.key(name.bytes(), 0, name.bytes().length);
        }
    }

    /** One Redis process. Several nodes may point to it, even with different addresses. */
    static final class Server {
        final BlockingNodeClient client;
        final List<Node> topologyNodes = new ArrayList<>();
        final Set<StrayKey> strayKeys = new LinkedHashSet<>();

        @Nullable
        String problem;

        /**
         * Whether the server is out of sync. It is then skipped, because it may be down and a resync replaces its keys
         * anyway.
         */
        boolean outOfSync;

        /** The keys that the server may have evicted. */
        EvictionScope evicted = EvictionScope.NONE;

        private @Nullable String runId;
        private long strayCount;
        private long onlyCopies;
        private long unserved;
        private boolean scanComplete;
        private final Map<Integer, BlockingNodeClient> clientsByDatabase = new HashMap<>();

        private Server(BlockingNodeClient client) {
            this.client = client;
            clientsByDatabase.put(0, client);
        }

        private void connect() {
            client.disableTouch();
            InfoReply info = client.await("INFO", client.async().info("default"));
            evicted = info.number("evicted_keys") > 0 ? EvictionScope.of(info) : EvictionScope.NONE;
            runId = client.infoField("server", "run_id");
        }

        private long scannedKeys() {
            return clientsByDatabase.values().stream()
                    .mapToLong(BlockingNodeClient::scannedKeys)
                    .sum();
        }

        boolean isActive() {
            return topologyNodes.stream().anyMatch(Node::isActive);
        }

        /** Runs an action and records its failure, unless the server is out of sync or has already failed. */
        void runIfAvailable(Runnable work) {
            try {
                if (problem == null && !outOfSync) {
                    work.run();
                }
            } catch (MoveException e) {
                problem = e.getMessage();
            }
        }

        private ServerResult toResult() {
            List<String> examples = strayKeys.stream()
                    .limit(MAX_EXAMPLES)
                    .map(StrayKey::describe)
                    .toList();
            return new ServerResult(
                    topologyNodes.stream().map(Node::id).toList(),
                    scannedKeys(),
                    strayCount,
                    onlyCopies,
                    examples,
                    scanComplete && problem == null,
                    problem,
                    unserved);
        }
    }

    private Audit(
            Revision revision, Placement placement, @Nullable Membership membership, NodeClientFactory clientFactory) {
        this.membership = membership;
        this.notInSync = revision.replication().stream()
                .flatMap(replicationState -> replicationState.notInSync().stream())
                .map(Member::id)
                .collect(Collectors.toSet());
        this.comparator = new ReplicaComparator(clientFactory, key -> serversFor(key, true));
        this.revision = revision;
        this.placement = placement;
        this.clientFactory = clientFactory;
    }

    /**
     * Scans all nodes, including drained ones, without modifying them.
     *
     * @param history reads the topology's history, if a drained node must be identified
     * @param maxKeysPerServer the number of keys after which the scan of a server stops
     * @param options customizes the connection options
     * @throws IllegalArgumentException if a node has no Redis address, or the replication section does not match the
     *     topology
     */
    public static Audit run(
            Revision revision,
            Supplier<List<HistoryEntry>> history,
            Placement placement,
            long maxKeysPerServer,
            UnaryOperator<NodeOptions> options) {
        Topology topology = placement.topology();
        Membership membership = revision.storedReplicas() > 1 ? Membership.of(revision) : null;
        Audit audit = new Audit(
                revision, placement, membership, NodeClientFactory.open(topology.nodes(), revision.version(), options));
        try {
            audit.groupByRunId(new ServerIdentities(new IdentityVerifier(Instant.now()), revision, history));
            audit.servers.forEach(server -> server.runIfAvailable(() -> audit.scan(server, maxKeysPerServer)));
            audit.comparator.recheckMismatches();
            audit.verifyReplicationState();
            return audit;
        } catch (RuntimeException e) {
            audit.close();
            throw e;
        }
    }

    private void groupByRunId(ServerIdentities identities) {
        List<Server> all = placement.topology().nodes().stream()
                .map(node -> new Server(new BlockingNodeClient(clientFactory, node, Long.MAX_VALUE)))
                .toList();
        all.forEach(server -> server.outOfSync = member(server.client.node())
                .filter(member -> member.state() == Member.State.OUT_OF_SYNC)
                .isPresent());
        BlockingNodeClient.forEachConcurrently(all, server -> server.runIfAvailable(server::connect));
        excludeUnexpectedData(all, identities);
        Map<String, Server> byRunId = new HashMap<>();
        for (Server candidate : all) {
            Server server =
                    candidate.runId == null ? candidate : byRunId.computeIfAbsent(candidate.runId, unused -> candidate);
            if (server.topologyNodes.isEmpty()) {
                servers.add(server);
            }
            server.topologyNodes.add(candidate.client.node());
            byNode.put(candidate.client.node().id(), server);
        }
    }

    /** Records a problem for each server whose data is not its node's, because those keys would look like stray keys. */
    private void excludeUnexpectedData(List<Server> all, ServerIdentities identities) {
        List<Server> reachable =
                all.stream().filter(server -> server.runId != null).toList();
        Map<Node, Verdict> verdicts = identities
                .checkAll(
                        clientFactory,
                        reachable.stream().map(server -> server.client.async()).toList(),
                        Purpose.ACCEPT)
                .answers();
        for (Server server : reachable) {
            Verdict verdict = verdicts.get(server.client.node());
            if (verdict == null || !verdict.isTrusted()) {
                server.runId = null;
                server.problem = verdict == null
                        ? AsyncNodeClient.describe(server.client.node()) + " is busy or still loading its data"
                        : identities.describe(verdicts.values());
            }
        }
    }

    private Optional<Member> member(Node node) {
        return membership == null
                ? Optional.empty()
                : membership.replicationState().member(node.id());
    }

    /** Returns the servers in a key's preference list, optionally only those that are in sync. */
    private List<Server> serversFor(byte[] key, boolean inSyncOnly) {
        boolean unavailable = membership != null
                && membership.mayLackCopies()
                && new ReplicaSet().load(membership, key).primary() == null;
        return placement.owners(key, revision.storedReplicas()).stream()
                .filter(node -> !inSyncOnly || !(unavailable || notInSync.contains(node.id())))
                .map(node -> Objects.requireNonNull(byNode.get(node.id())))
                .distinct()
                .toList();
    }

    /**
     * Records a problem for each server whose comparison is unreliable, because the server has restarted, was flushed,
     * or has seen a newer topology version.
     */
    private void verifyReplicationState() {
        boolean hasDifferences = divergence().differing() > 0;
        for (Server server : servers) {
            member(server.client.node())
                    .filter(Member::isInSync)
                    .ifPresent(member -> server.runIfAvailable(() -> {
                        String name = "node " + server.client.node().quotedId();
                        if (!readStateField(server, "incarnation").equals(member.incarnation())
                                || !IncarnationNames.matchesRunId(member, String.valueOf(server.runId))) {
                            throw new MoveException(name
                                    + " has restarted or was flushed: wait for its resync, or run clockwise recover");
                        }
                        String seenVersion = readStateField(server, "version");
                        if (hasDifferences
                                && seenVersion.matches("[0-9]{1,19}")
                                && Long.parseUnsignedLong(seenVersion) > revision.version()) {
                            throw new MoveException(name + " has seen a version above " + revision.version()
                                    + ", so the differences may be false: run the audit again");
                        }
                    }));
        }
    }

    private static String readStateField(Server server, String field) {
        Value value = server.client.call("HGET", ReservedKeys.REPLICATION, field);
        // If the state has been evicted, read the same field from its backup.
        return (value instanceof Value.Text
                        ? value
                        : server.client.call("HGET", ReservedKeys.REPLICATION + ":floors", field))
                .toString();
    }

    private BlockingNodeClient clientFor(Server server, int database) {
        return server.clientsByDatabase.computeIfAbsent(
                database,
                unused -> new BlockingNodeClient(clientFactory, server.client.node(), database, Long.MAX_VALUE));
    }

    private void scan(Server server, long maxKeysPerServer) {
        InfoReply keyspace = server.client.await("INFO", server.client.async().info("keyspace"));
        int count = revision.topology().databases();
        server.unserved = keyspace.keysByDatabase().tailMap(count).values().stream()
                .mapToLong(Long::longValue)
                .sum();

        for (int database : keyspace.databasesInUse(count).keySet()) {
            scanDatabase(server, database, maxKeysPerServer - server.scannedKeys());
            if (!clientFor(server, database).isScanComplete()) {
                return;
            }
        }
        server.scanComplete = true;
    }

    private void scanDatabase(Server server, int database, long maxKeys) {
        BlockingNodeClient client = clientFor(server, database);
        while (client.hasMoreKeys(maxKeys)) {
            Map<Server, List<byte[]>> byOwner = new HashMap<>();
            List<byte[]> page = client.nextKeys();
            for (byte[] key : page) {
                List<Server> holders = serversFor(key, false);
                if (!holders.isEmpty() && !holders.contains(server) && recordStrayKey(server, database, key)) {
                    Server owner = serversFor(key, true).stream().findFirst().orElse(holders.get(0));
                    byOwner.computeIfAbsent(owner, unused -> new ArrayList<>()).add(key);
                }
            }
            byOwner.forEach((owner, keys) -> {
                server.strayCount += keys.size();
                server.onlyCopies += keys.size();
                owner.runIfAvailable(() -> server.onlyCopies -=
                        owner.client.requireInteger(clientFor(owner, database).call("EXISTS", keys)));
            });
            if (membership != null) {
                comparator.add(server, page);
            }
        }
    }

    /** Records a stray key, and returns false for a duplicate, which SCAN may return. */
    private boolean recordStrayKey(Server server, int database, byte[] key) {
        remainingBytes -= key.length + KEY_OVERHEAD_BYTES;
        StrayKey stray = new StrayKey(database, new Value.Text(key));
        return remainingBytes >= 0 ? server.strayKeys.add(stray) : !server.strayKeys.contains(stray);
    }

    /** Returns the result for each server, ordered by node id. */
    public List<ServerResult> serverResults() {
        return servers.stream().map(Server::toResult).toList();
    }

    /** Returns the differences between in-sync copies. */
    public Divergence divergence() {
        return comparator.result();
    }

    /** Prepares a repair of the keys whose copies differ. The topology must be replicated. */
    public Repair prepareRepair() {
        return new Repair(
                clientFactory,
                Objects.requireNonNull(membership),
                holder -> Objects.requireNonNull(byNode.get(holder.node().id())),
                comparator.differingKeys());
    }

    /**
     * Prepares the removal of the stray keys.
     *
     * @param unchanged returns whether the audited topology is still current; checked before each batch
     * @param trusted whether to continue if no router confirms the topology. A router with a different topology always
     *     stops the removal.
     */
    public StrayKeyRemoval prepareRemoval(BooleanSupplier unchanged, boolean trusted) {
        return new StrayKeyRemoval(
                revision, servers.stream().filter(server -> !server.outOfSync).toList(), unchanged, trusted);
    }

    @Override
    public void close() {
        clientFactory.close();
    }
}
