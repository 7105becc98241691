package dev.clockwise.mover.probe;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.fence.ReservedHashes;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.rehearsal.FailureCount;
import dev.clockwise.router.internal.rehearsal.RehearsalFormat;
import dev.clockwise.router.internal.rehearsal.RehearsalSettings;
import dev.clockwise.router.internal.rehearsal.RehearsalState;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Accesses the records of a rehearsal at a fleet's only server. Methods block, and throw {@link MoveException}. */
public final class StoredRehearsal implements AutoCloseable {
    private final NodeClientFactory factory;
    private final BlockingNodeClient client;

    public StoredRehearsal(Node node, UnaryOperator<NodeOptions> options) {
        factory = NodeClientFactory.unfenced(options);
        client = new BlockingNodeClient(factory, node, Long.MAX_VALUE);
    }

    /** Returns the node at which routers keep the records, unless a fleet with this revision does not rehearse. */
    public static Optional<Node> nodeOf(Revision revision) {
        return onlyNodeOf(revision.topology())
                .filter(node -> revision.replication().isEmpty());
    }

    private static Optional<Node> onlyNodeOf(Topology topology) {
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        return active.size() == 1 && !ClusterReference.isCluster(topology)
                ? Optional.of(active.get(0))
                : Optional.empty();
    }

    /** Returns the node with the records if a move has taken a fleet from one node to several, or into a cluster. */
    public static Optional<Node> formerNodeOf(Topology before, Topology after) {
        return onlyNodeOf(before).filter(node -> onlyNodeOf(after).isEmpty());
    }

    public RehearsalState read() {
        return RehearsalFormat.parse(client.await("HGETALL", RehearsalFormat.readFields(client.async())));
    }

    /** Returns whether routers have recorded failing commands for a topology that are missing from a state. */
    public boolean lacksFailures(RehearsalState state, Topology topology) {
        RehearsalSettings settings = RehearsalSettings.of(RecentPlacements.of(topology));
        return client.await("SCRIPT EXISTS", FailureCount.exceeds(client.async(), state, settings));
    }

    /** Waits between two reads. */
    public void pause(Duration time) {
        factory.delay(time.toNanos()).join();
    }

    /** Returns the server's run id, as routers determine it. */
    public String runId() {
        Value info = client.send("INFO", "server"); // an error reply has no run id
        return InfoReply.parse(info.toString()).runId().orElse(Handshake.UNKNOWN_RUN_ID);
    }

    /** Returns the routers that are connected to the server. */
    public List<Presence> routers() {
        return Presence.parseAll(client.clients());
    }

    /**
     * Replaces the records with a new period, and returns their number. One script does both, because routers
     * restore missing records.
     */
    public int clear(Topology topology, Instant now) {
        int records = read().records().size();
        RehearsalState cleared =
                RehearsalState.cleared(RehearsalSettings.of(RecentPlacements.of(topology)), runId(), now);
        client.await(
                "EVAL",
                ReservedHashes.replace(client.async(), ReservedKeys.REHEARSAL, RehearsalFormat.format(cleared)));
        return records;
    }

    public void delete() {
        client.call("DEL", ReservedKeys.REHEARSAL);
    }

    @Override
    public void close() {
        client.close();
        factory.close();
    }
}
