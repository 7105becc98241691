package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.Finding.Level.REFUSED;
import static dev.clockwise.mover.preflight.Finding.Level.RISK;
import static dev.clockwise.mover.preflight.Finding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Routers;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Judges a move whose keys have replicas before it or after it. It asks no server. For one use. */
final class ReplicaChecks {

    private static final int LISTED = 3;
    private static final int LARGEST_KEY = ReplicationOptions.DEFAULT.largestKey();

    private final List<Finding> findings = new ArrayList<>();

    private ReplicaChecks() {}

    /** What the two topologies show. */
    static List<Finding> ofDocuments(Revision present, Topology after) {
        ReplicaChecks checks = new ReplicaChecks();
        List<Node> active = after.nodes().stream().filter(Node::isActive).toList();
        checks.spread(active, after.replicas());
        checks.addresses(present.topology().nodes());
        checks.addresses(active);
        present.replication()
                .ifPresent(section -> checks.findings.addAll(ReplicaStates.check(present.topology(), section, after)));
        return checks.findings.stream().distinct().toList();
    }

    /** What the servers show. */
    static List<Finding> ofServers(MovingKeys moving, List<Survey> all, List<Survey> targets) {
        ReplicaChecks checks = new ReplicaChecks();
        all.forEach(server -> checks.format(all.get(0), server));
        if (moving.copiesAfter() > 1) {
            List<Routers.Seen> routers =
                    all.stream().flatMap(server -> server.routers().stream()).toList();
            checks.largeKeys(all);
            checks.eviction(targets);
            checks.functions(all);
            checks.storeRights(routers);
            if (moving.reversed().copiesAfter() == 1) {
                checks.releases(routers);
            }
        }
        return checks.findings;
    }

    /** A refill copies each key whole. That matters for those that are larger than replicated keys should be. */
    static BigKey asCopied(BigKey big) {
        return new BigKey(big.key(), big.type(), big.elements(), big.bytes(), big.bytes() > LARGEST_KEY);
    }

    private void spread(List<Node> active, int replicas) {
        long zones = active.stream()
                        .map(Node::zone)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                + active.stream().filter(node -> node.zone() == null).count();
        if (active.size() < replicas) {
            add(
                    RISK,
                    "copies",
                    replicas + " replicas need " + replicas + " active nodes (was " + active.size()
                            + "), so each key gets only " + Wording.copies(active.size())
                            + ": add nodes, or lower --replicas");
        }
        if (zones < Math.min(replicas, active.size())) {
            add(
                    WARNING,
                    "zones",
                    replicas + " replicas lie in " + Wording.plural(zones, "zone")
                            + ", so the loss of a zone takes several copies of a key: spread the nodes over " + replicas
                            + " zones");
        }
    }

    private void addresses(List<Node> nodes) {
        Map<String, Node> byServer = new HashMap<>();
        for (Node node : nodes) {
            Node twin = node.isActive() ? byServer.putIfAbsent(MovingKeys.server(node), node) : null;
            if (twin != null) {
                add(
                        REFUSED,
                        "same-server",
                        "node " + twin.quotedId() + " and " + Survey.name(node)
                                + " have one address, and replicas need distinct servers: give each node its own");
            }
        }
    }

    private void format(Survey first, Survey server) {
        boolean known = first.dumpFormat() != 0 && server.dumpFormat() != 0;
        if (known ? first.dumpFormat() != server.dumpFormat() : !first.reads(server) || !server.reads(first)) {
            add(
                    WARNING,
                    "version",
                    server + " is " + server.version() + ", and " + first + " is " + first.version()
                            + ", so collections may be copied by elements, which is slower: use only features that both"
                            + " have, until all nodes run one version");
        }
    }

    private void functions(List<Survey> all) {
        all.stream()
                .filter(server -> server.number("number_of_libraries") > 0)
                .findFirst()
                .ifPresent(server -> add(
                        WARNING,
                        "functions",
                        server
                                + " has functions, and only the keys that FCALL declares are replicated: declare each key"
                                + " that a function writes, or use EVAL"));
    }

    private void largeKeys(List<Survey> all) {
        List<String> large = all.stream()
                .flatMap(server -> server.keys().big().stream())
                .filter(big -> big.bytes() > LARGEST_KEY)
                .sorted(Comparator.comparing(BigKey::bytes).reversed())
                .map(big -> big.name() + " (" + big.type() + ", " + Wording.bytes(big.bytes()) + ")")
                .distinct()
                .toList();
        if (!large.isEmpty()) {
            add(
                    RISK,
                    "large-keys",
                    "each write copies the whole key, and routers refuse to grow one above"
                            + " replication.largestKey (1 MiB unless set): split " + Wording.list(large, 2 * LISTED));
        }
    }

    private void eviction(List<Survey> targets) {
        List<String> evicting = targets.stream()
                .filter(server -> !Set.of("", "noeviction").contains(server.text("maxmemory_policy")))
                .map(server -> server.node().quotedId() + " (" + server.text("maxmemory_policy") + ")")
                .toList();
        if (!evicting.isEmpty()) {
            add(
                    WARNING,
                    "eviction",
                    "node " + Wording.list(evicting, LISTED)
                            + " may evict copies, which are then missing after a failover: set maxmemory-policy noeviction, or for a cache set replication.lostKeys: miss at the routers");
        }
    }

    /** One router that may write to the store is enough. */
    private void storeRights(List<Routers.Seen> routers) {
        boolean anyWrites = routers.stream().anyMatch(router -> Objects.equals(router.writesStore(), true));
        String readers = names(routers, router -> Objects.equals(router.writesStore(), false));
        String unknown = names(routers, router -> router.writesStore() == null);
        if (!readers.isEmpty()) {
            add(
                    anyWrites ? WARNING : RISK,
                    "store",
                    "router " + readers
                            + " may not write the topology, so it cannot fail a node over: give it write access, as docs/agreement.md shows");
        } else if (!anyWrites && !unknown.isEmpty()) {
            add(
                    WARNING,
                    "unchecked",
                    "it is unknown whether a router may write the topology (" + unknown
                            + "): if none may, no node is failed over");
        }
    }

    private void releases(List<Routers.Seen> routers) {
        String unable = names(routers, router -> Objects.equals(router.replicates(), false));
        String unknown = names(routers, router -> router.replicates() == null);
        if (!unable.isEmpty()) {
            add(
                    REFUSED,
                    "routers",
                    "router " + unable
                            + " cannot replicate, because it is of an older release or has the policy reroute: upgrade it, or change its policy");
        }
        if (!unknown.isEmpty()) {
            add(
                    WARNING,
                    "unchecked",
                    "router " + unknown
                            + " does not report whether it can replicate: if it cannot, the move ends before a key is copied");
        }
    }

    private static String names(List<Routers.Seen> routers, Predicate<Routers.Seen> which) {
        List<String> names = routers.stream()
                .filter(which)
                .map(Routers.Seen::name)
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() ? "" : Wording.list(names, LISTED);
    }

    private void add(Finding.Level level, String name, String text) {
        findings.add(new Finding(level, name, text));
    }
}
