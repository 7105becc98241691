package dev.clockwise.mover.change;

import dev.clockwise.Flow;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.change.ServerSurvey.Contact;
import dev.clockwise.mover.change.ServerSurvey.Status;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.mover.key.KeyCensus;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * What a publish without a move would do to the keys on the servers.
 *
 * @param sources the current nodes that lose keys, or their server
 * @param contacts how the active nodes of both topologies have responded
 * @param scanErrors the errors of the servers that have answered, but could not be scanned
 */
record StrandedKeys(List<Node> sources, Map<Node, Contact> contacts, KeyCensus<Fate> keys, List<String> scanErrors) {
    private static final StrandedKeys NONE = new StrandedKeys(List.of(), Map.of(), KeyCensus.empty(), List.of());

    /** What happens to a key. */
    enum Fate {
        /** It is served now, and no longer afterward. */
        HIDDEN,
        /** It is not served now, but afterward, in place of its owner's value. */
        EXPOSED
    }

    /** Counts the keys. A replicated fleet and a Redis Cluster have their own checks. */
    static StrandedKeys read(Change requested, ServerSurvey servers) {
        Change change = ServedOwnersChecks.findServedIfUndone(requested, servers)
                .map(requested::withCurrent)
                .orElse(requested);
        Topology before = change.before();
        Topology after = change.after();
        if (change.current().replication().isPresent()
                || ClusterReference.isCluster(before)
                || ClusterReference.isCluster(after)
                || Stream.of(before, after)
                        .anyMatch(topology -> active(topology).isEmpty())
                || (before.placementFingerprint().equals(after.placementFingerprint())
                        && RenamedNodes.readdressed(before, after).isEmpty())) {
            return NONE;
        }
        Map<Node, Contact> contacts = servers.contact(
                Stream.concat(active(before).stream(), active(after).stream()).toList());
        return contacts.values().stream().allMatch(contact -> contact.status() == Status.NOT_REDIS)
                ? NONE
                : new Scan(change, servers, contacts).run();
    }

    List<Node> sources(BiPredicate<Node, Contact> filter) {
        return sources.stream().filter(node -> filter.test(node, contact(node))).toList();
    }

    Contact contact(Node node) {
        return Objects.requireNonNull(contacts.get(node));
    }

    /** Returns the node's host and port, or its id if it has no Redis address. */
    static String serverOf(Node node) {
        return NodeClientFactory.hostAndPort(node).toLowerCase(Locale.ROOT);
    }

    private static List<Node> active(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).toList();
    }

    /** Finds the servers between which keys change hands, and scans them. */
    private static final class Scan {
        private final Change change;
        private final ServerSurvey servers;
        private final Map<Node, Contact> contacts;
        private final Placement before;
        private final Placement after;

        /** In a cache, only unsharded keys count. A rollback does not make a fleet a cache again. */
        private final boolean isCache;

        /** An identifier of each node's data, by node id. Nodes with equal identifiers have the same keys. */
        private final Map<String, String> datasetsBefore = new HashMap<>();

        private final Map<String, String> datasetsAfter = new HashMap<>();
        private final Set<String> answeringIds = new HashSet<>();
        private final Set<Node> sources = new LinkedHashSet<>();
        private final Map<String, Node> scannedByDataset = new LinkedHashMap<>();

        Scan(Change change, ServerSurvey servers, Map<Node, Contact> contacts) {
            this.change = change;
            this.servers = servers;
            this.contacts = contacts;
            this.before = RecentPlacements.of(change.before());
            this.after = RecentPlacements.of(change.after());
            this.isCache =
                    change.after().isCache() && (change.before().isCache() || change.kind() != Change.Kind.ROLLBACK);
            active(change.before()).forEach(node -> datasetsBefore.put(node.id(), datasetOf(node)));
            active(change.after()).forEach(node -> datasetsAfter.put(node.id(), datasetOf(node)));
            active(change.before()).stream().filter(this::answers).forEach(node -> answeringIds.add(node.id()));
        }

        StrandedKeys run() {
            try (NodeClientFactory factory =
                    NodeClientFactory.unfenced(servers.access().options())) {
                for (Node node : RenamedNodes.readdressed(change.before(), change.after())) {
                    Node next = change.after().node(node.id()).orElseThrow();
                    if (answers(node)
                            && ((answers(next) && hasReplicated(node, next)) || hasForeignData(factory, node))) {
                        datasetsBefore.put(node.id(), datasetOf(next));
                    }
                    addFlow(node, next);
                }
                addFlowsBetweenNodes();
                Survey<KeyCensus<Fate>> survey =
                        Survey.read(factory, scannedByDataset.values(), client -> count(factory, client));
                return new StrandedKeys(
                        List.copyOf(sources),
                        contacts,
                        survey.answers().values().stream().reduce(KeyCensus.empty(), KeyCensus::plus),
                        survey.failures().values().stream()
                                .map(failure -> String.valueOf(failure.getMessage()))
                                .toList());
            }
        }

        private void addFlowsBetweenNodes() {
            boolean keepsSharding =
                    change.before().sharding().equals(change.after().sharding());
            if (change.before().placementFingerprint().equals(change.after().placementFingerprint())
                    || (isCache && keepsSharding)) {
                return;
            }
            boolean keepsPrefixes = change.before()
                    .sharding()
                    .flatMap(old -> change.after()
                            .sharding()
                            .map(next -> next.equals(old.withUnshardedNode(next.unshardedNode()))))
                    .orElse(keepsSharding);
            if (!keepsPrefixes || Movement.bestMethod(before, after) == Method.COUNTED) {
                active(change.before()).forEach(from -> active(change.after()).forEach(to -> addFlow(from, to)));
                return;
            }
            for (Flow flow : Movement.of(before, after).flows()) {
                addFlow(flow.from().id(), flow.to().id());
            }
            change.before()
                    .sharding()
                    .ifPresent(old -> addFlow(
                            old.unshardedNode(),
                            change.after().sharding().orElseThrow().unshardedNode()));
        }

        private void addFlow(String fromId, String toId) {
            change.before()
                    .node(fromId)
                    .ifPresent(from -> change.after().node(toId).ifPresent(to -> addFlow(from, to)));
        }

        private void addFlow(Node from, Node to) {
            boolean mayHaveUnshardedKeys = change.before()
                            .sharding()
                            .map(old -> old.unshardedNode().equals(from.id()))
                            .orElse(false)
                    || change.after()
                            .sharding()
                            .map(next -> next.unshardedNode().equals(to.id()))
                            .orElse(false);
            if (!from.isActive()
                    || (isCache && !mayHaveUnshardedKeys)
                    || Objects.equals(datasetsBefore.get(from.id()), datasetsAfter.get(to.id()))) {
                return;
            }
            sources.add(from);
            if (answers(from)) {
                Stream.of(from, to)
                        .filter(this::answers)
                        .forEach(node -> scannedByDataset.putIfAbsent(datasetOf(node), node));
            }
        }

        private KeyCensus<Fate> count(NodeClientFactory factory, BlockingNodeClient server) {
            String data = datasetOf(server.node());
            return KeyCensus.take(
                    factory,
                    server,
                    change.after().databases(),
                    counted -> servers.isForced() || counted.total() > 0,
                    (database, page) -> page.stream()
                            .flatMap(key -> fateOf(key, data).stream())
                            .toList());
        }

        /** Returns what happens to a key on the server that has the given data. */
        private Optional<Fate> fateOf(byte[] key, String data) {
            String from = before.owner(key).id();
            String to = after.owner(key).id();
            boolean isServed = data.equals(datasetsBefore.get(from));
            if (isServed == data.equals(datasetsAfter.get(to))
                    || (isCache
                            && InternalPlacement.of(before).isSharded(key, 0, key.length)
                            && InternalPlacement.of(after).isSharded(key, 0, key.length))) {
                return Optional.empty();
            }
            // A node may get a server that was loaded from its backup, and a dead owner has no value to replace.
            return isServed
                    ? Optional.of(Fate.HIDDEN)
                    : Optional.of(Fate.EXPOSED).filter(exposed -> !from.equals(to) && answeringIds.contains(from));
        }

        private boolean answers(Node node) {
            return contacts.containsKey(node) && contacts.get(node).status() == Status.ANSWERS;
        }

        /** Prefers the run id, because one server may have several addresses. */
        private String datasetOf(Node node) {
            return infoOf(node).runId().orElseGet(() -> serverOf(node));
        }

        private InfoReply infoOf(Node node) {
            return Optional.ofNullable(contacts.get(node)).map(Contact::info).orElse(new InfoReply(Map.of()));
        }

        /** Returns whether the servers are primary and replica, or were until a promotion that lost no write. */
        private boolean hasReplicated(Node from, Node to) {
            InfoReply former = infoOf(from);
            InfoReply next = infoOf(to);
            String id = former.text("master_replid");
            return (!id.isEmpty() && id.equals(next.text("master_replid")))
                    || former.number("master_repl_offset")
                            < Math.max(forkOffset(next, former), forkOffset(former, next));
        }

        /** Returns the first offset that a promoted replica does not share with its former primary, or 0. */
        private static long forkOffset(InfoReply promoted, InfoReply primary) {
            return promoted.text("master_replid2").equals(primary.text("master_replid"))
                    ? promoted.number("second_repl_offset")
                    : 0;
        }

        /** Returns whether another server has taken the node's address, so that a new address corrects a fault. */
        private boolean hasForeignData(NodeClientFactory factory, Node node) {
            return new ServerIdentities(new IdentityVerifier(Instant.now()), change.current(), List::of)
                    .check(factory.newClient(node))
                    .thenApply(verdict -> !verdict.isTrusted())
                    .exceptionally(unreadable -> false)
                    .join();
        }
    }
}
