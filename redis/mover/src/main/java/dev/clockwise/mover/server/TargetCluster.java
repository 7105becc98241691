package dev.clockwise.mover.server;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.ClusterMembers;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.cluster.ClusterMember;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A snapshot of the Redis Cluster that a fleet moves into. One attempt of the move copies to these primaries without following redirects, and is restarted if they change. Immutable.
 */
public final class TargetCluster {
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * What a member reports about itself. A failover changes the replication id, even after a failback. An abandoned slot migration can hide keys, and changes only the MIGRATE statistics.
     */
    private record MemberState(
            String id,
            String primaryId,
            long epoch,
            List<ClusterMember.Range> slots,
            boolean hasOpenSlots,
            String replicationId,
            long replicas,
            int knownMembers,
            String migrateStats) {}

    private final ClusterAddress address;
    private final Topology topology;
    private final UnaryOperator<NodeOptions> tls;
    private final Map<String, MemberState> states = new TreeMap<>();
    private final List<String> unsettledMembers = new ArrayList<>();

    private TargetCluster(String uri, ClusterSource source, ClusterView view) {
        address = ClusterAddress.parse(uri);
        topology = view.topology(address);
        tls = source::secured;
    }

    /**
     * Queries every member of a cluster. This method blocks.
     *
     * @throws MoveException if the cluster cannot be read, or is not stable and complete
     */
    public static TargetCluster read(String uri, UnaryOperator<NodeOptions> options) {
        try (ClusterSource source = ClusterSource.open(uri, options);
                NodeClientFactory clients = NodeClientFactory.unfenced(source::secured)) {
            ClusterView view = source.view();
            TargetCluster cluster = new TargetCluster(uri, source, view);
            int uncovered = ClusterView.SLOTS
                    - view.owners().stream().mapToInt(ClusterMember::slotCount).sum();
            require(
                    uncovered == 0,
                    cluster + " has " + Formatting.plural(uncovered, "slot")
                            + " without an owner: assign all slots with redis-cli --cluster fix");
            require(
                    source.foreignSeeds().isEmpty(),
                    String.join(", ", source.foreignSeeds())
                            + " belongs to another cluster: list the servers of only one cluster");
            view.members().stream()
                    .filter(member -> member.hasAddress() || member.slotCount() > 0)
                    .forEach(member -> cluster.addMember(clients, member));
            cluster.states.forEach((server, primary) -> require(
                    cluster.states.values().stream()
                                    .filter(state -> state.primaryId().equals(primary.id()))
                                    .count()
                            <= primary.replicas(),
                    "a replica of " + server + " is not connected to it: wait until it has synchronized"));
            return cluster;
        } catch (DocumentException e) {
            throw new MoveException(String.valueOf(e.getMessage()), e);
        }
    }

    private void addMember(NodeClientFactory clients, ClusterMember member) {
        String server = member.server();
        try (BlockingNodeClient client = new BlockingNodeClient(clients, address.node(server), REPLY_TIMEOUT_NANOS)) {
            MemberState state = client.await("CLUSTER NODES", readState(client.async()));
            require(
                    state.id().equals(member.id()) && state.slots().equals(member.slots()),
                    "the members disagree about the slots of " + server + ": wait until clockwise check passes");
            require(
                    !state.hasOpenSlots(),
                    server + " is migrating slots: finish that, or run clockwise move -t " + address + " --cancel");
            if (!state.slots().isEmpty()) {
                require(
                        InfoReply.parse(client.call("CLUSTER", "INFO").toString())
                                .text("cluster_state")
                                .equals("ok"),
                        server + " reports that the cluster is down: wait until clockwise check passes");
                client.call("WAIT", 0, 1); // fails now if the user may not run it
            }
            if (state.slots().isEmpty() && state.primaryId().isEmpty()) {
                unsettledMembers.add(server);
            }
            states.put(server, state);
        } catch (MoveException e) {
            if (!member.hasFailed() || member.slotCount() > 0) {
                throw e;
            }
            unsettledMembers.add(server);
        }
    }

    private static CompletableFuture<MemberState> readState(AsyncNodeClient client) {
        CompletableFuture<Value> nodes = client.execute("CLUSTER", "NODES");
        CompletableFuture<InfoReply> replication = client.info("replication");
        CompletableFuture<InfoReply> commands = client.info("commandstats");
        return CompletableFuture.allOf(nodes, replication, commands).thenApply(replied -> {
            ClusterView view = ClusterView.parse(nodes.join().toString(), NodeAddress.of(client.node()));
            ClusterMember self = view.self();
            return new MemberState(
                    self.id(),
                    self.primaryId(),
                    self.epoch(),
                    self.slots(),
                    !view.openSlots().isEmpty(),
                    replication.join().text("master_replid"),
                    replication.join().number("connected_slaves"),
                    view.members().size(),
                    commands.join().text("cmdstat_migrate"));
        });
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw MoveException.retryable(problem);
        }
    }

    /** Fails if a primary has changed since this snapshot (rule I7 in specs/design/resharding.md). */
    public CompletableFuture<Void> verifyUnchanged(AsyncNodeClient primary) {
        String server = primary.node().id();
        return readState(primary)
                .thenAccept(state -> require(
                        state.equals(states.get(server)),
                        "the role, slots or replicas of " + server + " have changed"));
    }

    /** Returns the primaries and their slots. */
    public Topology topology() {
        return topology;
    }

    /** Returns the responding members that are not targets of the copy, such as replicas. */
    public List<Node> membersWithoutSlots() {
        return states.entrySet().stream()
                .filter(member -> member.getValue().slots().isEmpty())
                .map(member -> address.node(member.getKey()))
                .toList();
    }

    public ClusterMembers members() {
        return ClusterMembers.of(states.keySet().stream().map(address::node).toList(), tls);
    }

    /** Returns the number of replicas that were connected to a slot owner, or 0 for any other member. */
    public long replicaCount(Node member) {
        MemberState state = Objects.requireNonNull(states.get(member.id()));
        return state.slots().isEmpty() ? 0 : state.replicas();
    }

    /** Describes the members that are neither slot owners nor responding replicas. Such a member could be promoted without the copy, or with an earlier mover still connected. */
    public Optional<String> unsettledMemberRisk() {
        return unsettledMembers.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "cluster member " + Formatting.list(unsettledMembers, 3)
                                + " has failed or is a primary without slots, so a failover to it could lose the copy: make it a working replica, or remove it with CLUSTER FORGET");
    }

    /** Returns the cluster's URI without credentials. */
    @Override
    public String toString() {
        return address.toString();
    }
}
