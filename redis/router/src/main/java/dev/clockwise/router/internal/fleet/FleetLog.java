package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs topology and node health changes. Thread-safe. */
public final class FleetLog implements FleetEvents {

    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    @Override
    public void onTopology(Revision revision) {
        if (revision.state() == Revision.State.HOLDING) {
            return; // commands are held for the cutover, so logging is left to MoveWaits, after the move
        }
        if (revision.state() == Revision.State.COPYING) {
            LOG.info(
                    "a move is copying keys under version {}; big keys with paused writes: {}",
                    revision.version(),
                    revision.held().size());
            return;
        }
        Topology topology = revision.topology();
        if (revision.replication().isPresent()) {
            LOG.info(
                    "topology version {} is active, {} replicas: {}{}",
                    revision.version(),
                    revision.storedReplicas(),
                    describeSyncStates(revision.replication().get()),
                    revision.replication().get().mayLackCopies(topology)
                            ? "; some keys may have no in-sync copy: see clockwise topology show"
                            : "");
            return;
        }
        LOG.info(
                "topology version {} is active, epoch {}, {}",
                revision.version(),
                topology.epoch(),
                Formatting.plural(topology.nodes().size(), "node"));
        warnAboutLikelyMistakes("the new topology", revision);
    }

    private static String describeSyncStates(Replication replicationState) {
        return replicationState.notInSync().isEmpty()
                ? "all nodes are in sync"
                : Formatting.list(
                        replicationState.notInSync().stream()
                                .map(member -> "node " + Formatting.quoted(member.id()) + " is "
                                        + member.state().word())
                                .toList(),
                        5);
    }

    /** Logs warnings for a topology that is valid but probably unintended. {@code subject} names it in the messages. */
    public static void warnAboutLikelyMistakes(String subject, Revision revision) {
        Topology topology = revision.topology();
        if (topology.replicas() > 1 && revision.replication().isEmpty()) {
            LOG.warn(
                    "{} has \"replicas: {}\", but replication is not enabled: each key is written to its"
                            + " owner only; to enable it, run clockwise move --replicas {}",
                    subject,
                    topology.replicas(),
                    topology.replicas());
        }
        if (topology.nodes().stream().noneMatch(Node::isActive)) {
            LOG.warn("{} has no node with a weight above 0, so every command with a key fails: add a node", subject);
        }
        Map<String, Node> byAddress = new HashMap<>();
        for (Node node : topology.nodes()) {
            String address = NodeAddress.of(node).toString().toLowerCase(Locale.ROOT);
            Node other = byAddress.putIfAbsent(address, node);
            if (other != null) {
                LOG.warn(
                        "{} gives nodes {} and {} the same address, {}: that server gets both shares,"
                                + " and both nodes fail together; check that this is intended",
                        subject,
                        other.quotedId(),
                        node.quotedId(),
                        address);
            }
        }
    }

    @Override
    public void onRefusal(Revision rejected, Revision current, String reason) {
        LOG.error(
                "topology version {} was rejected, keeping version {}: {}",
                rejected.version(),
                current.version(),
                reason);
    }

    @Override
    public void onUnreachableJoiner(Node node, String reason) {
        LOG.warn("joining node {} at {} cannot be reached: {}", node.quotedId(), NodeAddress.of(node), reason);
    }

    @Override
    public void onNode(Node node, NodeState oldState, NodeState newState, String reason) {
        switch (newState) {
            case UP -> LOG.info("node {} at {} is up: {}", node.quotedId(), NodeAddress.of(node), reason);
            case SUSPECT, DOWN ->
                LOG.warn("node {} at {} is {}: {}", node.quotedId(), NodeAddress.of(node), describe(newState), reason);
            case RETURNING, DRAINED ->
                LOG.info("node {} at {} is {}: {}", node.quotedId(), NodeAddress.of(node), describe(newState), reason);
        }
    }

    private static String describe(NodeState state) {
        return switch (state) {
            case UP -> "up";
            case SUSPECT -> "suspect";
            case DOWN -> "down";
            case RETURNING -> "recovering";
            case DRAINED -> "drained";
        };
    }
}
