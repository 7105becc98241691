package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.store.StoreBehindException;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The checks that compare the documents before and after a change, and need no server. */
final class DocumentChecks {
    /** An upper bound on the number of topology versions that one move publishes. */
    private static final int MAX_VERSIONS_PER_MOVE = 1 << 20;

    /** The stored document's replication section does not describe its topology, as after a manual edit. */
    static final Check<?> STORED_REPLICATION =
            Check.ofDocuments(change -> Problem.found(Replication.MISMATCH_MESSAGE, Replication.MISMATCH_REMEDY)
                    .onlyIf(!change.current().replicationFits()));

    /** Routers would reject the next revision, because only a move may change which nodes store a replicated key. */
    static final Check<?> NEXT_REPLICATION = Check.ofDocuments(DocumentChecks::nextReplication);

    /** The document has newer replication state than the store, which could then wrongly mark nodes as in sync. */
    static final Check<?> NEWER_REPLICATION = Check.ofDocuments(DocumentChecks::newerReplication);

    /** A move that ran out of version numbers could not even be canceled. */
    static final Check<?> VERSIONS_LEFT = Check.ofDocuments(change -> {
        long highest = Math.max(change.current().version(), change.before().epoch());
        return Problem.found(
                        "too few version numbers are left after " + highest,
                        Formatting.resetInstructions("epoch and version"))
                .onlyIf(highest > Long.MAX_VALUE - MAX_VERSIONS_PER_MOVE);
    });

    /** The change would cancel a move. */
    static final Check<?> MOVE_IN_PROGRESS = Check.ofDocuments(change -> Problem.found(
                    "a move is in progress (version " + change.current().version() + " has state \""
                            + change.current().state().word() + "\"), and this change cancels it",
                    "wait for it to finish, run clockwise move --cancel")
            .onlyIf(change.current().state() != Revision.State.PLAIN));

    /** The change enters, leaves or switches a Redis Cluster, which leaves all keys behind. */
    static final Check<?> OTHER_BACKEND = Check.ofDocuments(change -> otherBackend(change.before(), change.after()));

    /** The change introduces a missing address where all nodes had one, or an invalid one where all were valid. */
    static final Check<?> INVALID_ADDRESSES =
            Check.ofDocuments(change -> invalidAddresses(change.before(), change.after()));

    /** Only a move checks that the dropped databases are empty. */
    static final Check<?> FEWER_DATABASES = Check.ofDocuments(change -> {
        int before = change.before().databases();
        int after = change.after().databases();
        return Problem.found(
                        "lowering databases from " + before + " to " + after + " could strand keys",
                        "keep \"databases: " + before + "\"")
                .withAdvice("To lower it, first run " + change.commands().move().apply("--databases " + after))
                .onlyIf(after < before);
    });

    private DocumentChecks() {}

    private static List<Problem> nextReplication(Change change) {
        try {
            change.next().requireReplicationFits();
        } catch (IllegalArgumentException e) {
            return List.of(Problem.found(String.valueOf(e.getMessage()), ""));
        }
        List<Problem> problems = new ArrayList<>();
        Map<String, Node> byServer = new HashMap<>();
        for (Node node :
                change.next().replication().isPresent() ? change.after().nodes() : List.<Node>of()) {
            boolean hasServer = node.isActive()
                    && !isEmbedded(node)
                    && adviceIfInvalid(node).isEmpty();
            Node duplicate = hasServer ? byServer.putIfAbsent(MovingKeys.server(node), node) : null;
            if (duplicate != null) {
                problems.add(Problem.found(
                        "nodes " + duplicate.quotedId() + " and " + node.quotedId() + " have the same address, "
                                + MovingKeys.server(node) + ", but replicas need distinct servers",
                        "give each node its own address"));
            }
        }
        return problems;
    }

    private static List<Problem> newerReplication(Change change) {
        long newest = change.document().revision().replication().stream()
                .flatMap(replication -> replication.members().stream())
                .mapToLong(Member::since)
                .max()
                .orElse(0);
        return Problem.found(
                        change.document().name() + " has replication state from version " + newest + ", but "
                                + change.storeName() + " is only at version "
                                + change.current().version(),
                        "")
                .withAdvice(StoreBehindException.EXPLANATION)
                .onlyIf(newest > change.current().version());
    }

    private static List<Problem> otherBackend(Topology before, Topology after) {
        if (!ClusterReference.isCluster(before)) {
            return Problem.found(
                            "the routers would switch to a Redis Cluster without their keys",
                            "use clockwise move TOPOLOGY cluster://HOSTS")
                    .onlyIf(ClusterReference.isCluster(after));
        }
        if (!ClusterReference.isCluster(after)) {
            return List.of(Problem.found(
                    "the routers would leave their Redis Cluster, and lose every write that it has received", ""));
        }
        return Problem.found(
                        "the old and new cluster URIs have no seed in common, so they may be different clusters",
                        "keep one seed")
                .onlyIf(Collections.disjoint(
                        seedsOf(before),
                        ClusterAddress.parse(ClusterReference.uriOf(after).orElseThrow())
                                .seeds()));
    }

    /** Ignores the options of the URI, because the files that they name may no longer exist. */
    static List<String> seedsOf(Topology cluster) {
        return ClusterAddress.parse(
                        RedactedAddress.of(ClusterReference.uriOf(cluster).orElseThrow()))
                .seeds();
    }

    private static List<Problem> invalidAddresses(Topology before, Topology after) {
        if (before.nodes().isEmpty() || before.nodes().stream().anyMatch(node -> node.address() == null)) {
            return List.of();
        }
        boolean allRedis =
                before.nodes().stream().allMatch(node -> adviceIfInvalid(node).isEmpty());
        List<Problem> problems = new ArrayList<>();
        for (Node node : after.nodes()) {
            if (node.address() == null) {
                problems.add(Problem.found(
                        "node " + node.quotedId() + " has no address, but all existing nodes do",
                        "set its address unless its id is one"));
            } else if (allRedis) {
                adviceIfInvalid(node)
                        .ifPresent(advice -> problems.add(
                                Problem.found("routers would reject the address of node " + node.quotedId(), advice)));
            }
        }
        return problems;
    }

    private static boolean isEmbedded(Node node) {
        return NodeAddress.EMBEDDED.equals(node.address());
    }

    /** Returns advice on fixing the node's address if routers would reject it. */
    private static Optional<String> adviceIfInvalid(Node node) {
        try {
            var unused = NodeAddress.of(node);
            return Optional.empty();
        } catch (NodeAddress.EncodingException e) {
            return Optional.of(NodeAddress.ENCODING_HINT);
        } catch (IllegalArgumentException e) {
            return isEmbedded(node)
                    ? Optional.empty()
                    : Optional.of("use the format redis://HOST:PORT or rediss://HOST:PORT");
        }
    }
}
