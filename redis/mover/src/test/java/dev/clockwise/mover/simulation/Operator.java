package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.move.RecoveryLoss;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.liveness.NodeStatus;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulates the operator of a replicated fleet: picks random topology changes, and starts moves and recoveries. */
final class Operator {
    private static final int MIN_NODES = 3;

    private final Deployment deployment;
    private final Simulator simulator;

    Operator(Deployment deployment) {
        this.deployment = deployment;
        this.simulator = deployment.simulator;
    }

    static Topology initialTopology(int nodeCount) {
        return Topology.of(
                RingRule.ofPoints(8),
                IntStream.range(0, nodeCount)
                        .mapToObj(i -> Node.of("n" + i).withAddress(Deployment.HOSTS.get(i) + ":1"))
                        .toList());
    }

    /** Six nodes in three zones. */
    static Topology zonedTopology() {
        Topology topology = initialTopology(6);
        for (int i = 0; i < 6; i++) {
            topology = topology.with(topology.nodes().get(i).withZone("zone" + i % 3));
        }
        return topology;
    }

    Topology currentTopology() {
        return deployment.store.latest().topology();
    }

    /** Returns a random topology that differs from the current one. At least one of the two is replicated. */
    Topology randomTarget() {
        Topology current = currentTopology();
        Topology target = current;
        while (target.withEpoch(current.epoch()).equals(current)) {
            target = withRandomChange(simulator.chance(25) ? withRandomChange(current) : current);
        }
        return current.replicas() == 1 ? target.withReplicas(2 + simulator.nextInt(2)) : target;
    }

    private Topology withRandomChange(Topology topology) {
        Node node = simulator.oneOf(topology.nodes());
        return switch (simulator.nextInt(7)) {
            case 0, 1 -> withAddedNode(topology);
            case 2 -> topology.nodes().size() > MIN_NODES ? topology.minus(node.id()) : topology;
            case 3 -> withReplacedServer(topology, node);
            case 4 -> withSwappedServers(topology, node, simulator.oneOf(topology.nodes()));
            default -> topology.withReplicas(1 + simulator.nextInt(3));
        };
    }

    private Topology withAddedNode(Topology topology) {
        List<String> unusedIds = IntStream.range(0, Deployment.HOSTS.size())
                .mapToObj(i -> "n" + i)
                .filter(id -> topology.node(id).isEmpty())
                .toList();
        return unusedIds.isEmpty()
                ? topology
                : topology.plus(
                        Node.of(simulator.oneOf(unusedIds)).withAddress(simulator.oneOf(spareAddresses(topology))));
    }

    /** Assigns the node to a spare server, or returns the topology unchanged if there is none. */
    Topology withReplacedServer(Topology topology, Node node) {
        return spareAddresses(topology).isEmpty()
                ? topology
                : topology.with(node.withAddress(simulator.oneOf(spareAddresses(topology))));
    }

    private static Topology withSwappedServers(Topology topology, Node one, Node other) {
        return topology.with(one.withAddress(other.address())).with(other.withAddress(one.address()));
    }

    private static List<String> spareAddresses(Topology topology) {
        return Deployment.HOSTS.stream()
                .map(host -> host + ":1")
                .filter(address -> topology.nodes().stream().noneMatch(node -> address.equals(node.address())))
                .toList();
    }

    void startMove(Topology target) {
        Topology before = currentTopology();
        if (before.replicas() > 1 || target.replicas() > 1) {
            deployment.startMover("mover", mover -> mover.replicate(before, target));
        }
    }

    /**
     * Empties a spare server if the last move refused it for having a current node's data, as the error advises. This
     * is expected only if the server has loaded that data from disk, for example after it was replaced while down.
     *
     * @return whether a server was emptied
     */
    boolean emptyRefusedSpareServer() {
        for (ModelServer server : deployment.servers) {
            String address = server + ":1";
            String refusal = "the server at " + address + " has the data of node";
            if (server.hasRestarted()
                    && spareAddresses(currentTopology()).contains(address)
                    && deployment.moveOutcomes.stream()
                            .anyMatch(
                                    outcome -> String.valueOf(outcome.problem()).contains(refusal))) {
                server.flush();
                return true;
            }
        }
        return false;
    }

    /**
     * Empties each server that the routers reject for unexpected data, so that it is resynced. This applies only to the
     * cases in docs/reference/router.md#server-identity; any other rejection remains, and fails the run.
     */
    void emptyUnrecognizedServers(Topology topologyOfSnapshots) {
        deployment.routers.stream()
                .flatMap(router -> router.fleet().statuses().stream())
                .filter(status -> status.why().startsWith(Verdict.PROBLEM_PREFIX))
                .map(NodeStatus::node)
                .distinct()
                .filter(node ->
                        hasLostIdentity(deployment.server(node)) || hasObsoleteSnapshot(node, topologyOfSnapshots))
                .forEach(node -> deployment.server(node).flush());
    }

    /** Returns whether a restarted server has lost both its incarnation and its mark, to a flush or an eviction. */
    private static boolean hasLostIdentity(ModelServer server) {
        return server.hasRestarted()
                && Stream.of(ReservedKeys.REPLICATION, ReservedKeys.REPLICATION + ":floors")
                        .flatMap(key -> server.keyspace.fields(key).keySet().stream())
                        .noneMatch(field -> field.equals("incarnation") || field.startsWith("node "));
    }

    /** Returns whether a node's server has loaded a snapshot from before replication, or from before it served the node. */
    private boolean hasObsoleteSnapshot(Node node, Topology topologyOfSnapshots) {
        ModelServer server = deployment.server(node);
        return server.hasRestarted()
                && server.lostData
                && (topologyOfSnapshots.replicas() == 1
                        || !topologyOfSnapshots.nodes().contains(node));
    }

    /** Starts a recovery that accepts the assessed data loss. If the assessment fails, the recovery reports why. */
    void startRecovery() {
        deployment.startMover("recovery", mover -> {
            RecoveryLoss accepted;
            try {
                accepted = mover.assessLoss();
            } catch (MoveException e) {
                accepted = new RecoveryLoss(List.of(), 0, 0, 0);
            }
            return mover.recover(accepted);
        });
    }
}
