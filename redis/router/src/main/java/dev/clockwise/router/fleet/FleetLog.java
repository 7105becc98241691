package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what happens in a router to the log. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class FleetLog implements FleetEvents {

    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    @Override
    public void onTopology(Revision revision) {
        if (revision.state() == Revision.State.HOLDING) {
            return; // clients wait; MoveWaits reports it afterwards
        }
        if (revision.state() == Revision.State.COPYING) {
            LOG.info(
                    "a move copies keys under version {}; big keys whose writes wait: {}",
                    revision.version(),
                    revision.held().size());
            return;
        }
        Topology topology = revision.topology();
        if (revision.replication().isPresent()) {
            LOG.info(
                    "topology of version {} is active, {} replicas: {}{}",
                    revision.version(),
                    revision.storedReplicas(),
                    states(revision.replication().get()),
                    revision.replication().get().mayLackCopies(topology)
                            ? "; some keys may have no in-sync copy: see clockwise topology show"
                            : "");
            return;
        }
        LOG.info(
                "topology of version {} is active, epoch {}, {}",
                revision.version(),
                topology.epoch(),
                Wording.plural(topology.nodes().size(), "node"));
        warnOfSlips("the new topology", revision);
    }

    private static String states(Replication section) {
        return section.notInSync().isEmpty()
                ? "all nodes are in sync"
                : Wording.list(
                        section.notInSync().stream()
                                .map(member -> "node " + Wording.quoted(member.id()) + " is "
                                        + member.state().word())
                                .toList(),
                        5);
    }

    /** Warns of what is served, but seldom meant. {@code subject} is what the warning calls it. */
    public static void warnOfSlips(String subject, Revision revision) {
        Topology topology = revision.topology();
        if (topology.replicas() > 1 && revision.replication().isEmpty()) {
            LOG.warn(
                    "{} has replicas: {}, but replication has not begun: each key is written to its owner only; to begin it, run clockwise move --replicas {}",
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
                        "{} gives nodes {} and {} one address, {}: that server gets both shares, and SCAN and DBSIZE"
                                + " count its keys twice; give each node its own server",
                        subject,
                        other.quotedId(),
                        node.quotedId(),
                        address);
            }
        }
    }

    @Override
    public void onRefusal(Revision refused, Revision kept, String why) {
        LOG.error(
                "topology of version {} was refused, that of version {} stays: {}",
                refused.version(),
                kept.version(),
                why);
    }

    @Override
    public void onUnreachableJoiner(Node node, String why) {
        LOG.warn("joining node {} at {} cannot be reached: {}", node.quotedId(), NodeAddress.of(node), why);
    }

    @Override
    public void onNode(Node node, NodeState before, NodeState now, String why) {
        switch (now) {
            case UP -> LOG.info("node {} at {} is up: {}", node.quotedId(), NodeAddress.of(node), why);
            case SUSPECT, DOWN ->
                LOG.warn("node {} at {} is {}: {}", node.quotedId(), NodeAddress.of(node), words(now), why);
            case RETURNING, DRAINED ->
                LOG.info("node {} at {} is {}: {}", node.quotedId(), NodeAddress.of(node), words(now), why);
        }
    }

    private static String words(NodeState state) {
        return switch (state) {
            case UP -> "up";
            case SUSPECT -> "suspect";
            case DOWN -> "down";
            case RETURNING -> "coming back";
            case DRAINED -> "drained";
        };
    }
}
