package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.PreflightFinding.Level.REFUSED;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.RISK;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Derives the preflight findings for a move whose old or new topology is replicated, without contacting any
 * server. Single-use.
 */
final class ReplicaChecks {

    private static final int MAX_LISTED = 3;
    private static final int MAX_KEY_BYTES = ReplicationOptions.DEFAULT.largestKey();

    private final List<PreflightFinding> findings = new ArrayList<>();

    private ReplicaChecks() {}

    static List<PreflightFinding> checkTopologies(Revision current, Topology after) {
        ReplicaChecks checks = new ReplicaChecks();
        List<Node> active = after.nodes().stream().filter(Node::isActive).toList();
        checks.checkSpread(active, after.replicas());
        checks.checkAddresses(current.topology().nodes());
        checks.checkAddresses(active);
        if (current.storedReplicas() == 1 && after.replicas() > 1) {
            checks.warnOfKeyLimit();
        }
        current.replication()
                .ifPresent(replicationState ->
                        checks.findings.addAll(SyncStateChecks.check(current.topology(), replicationState, after)));
        return checks.findings.stream().distinct().toList();
    }

    static List<PreflightFinding> checkServers(MovingKeys moving, List<ServerFacts> all, List<ServerFacts> targets) {
        ReplicaChecks checks = new ReplicaChecks();
        all.forEach(server -> checks.checkDumpFormat(all.get(0), server));
        if (moving.copiesAfter() > 1) {
            List<ConnectedRouters.RouterEntry> routers =
                    all.stream().flatMap(server -> server.routers().stream()).toList();
            checks.checkLargeKeys(all);
            checks.checkEviction(targets);
            checks.checkFunctions(all);
            checks.checkStoreAccess(routers);
            if (moving.reversed().copiesAfter() == 1) {
                checks.checkRouterSupport(routers);
            }
        }
        return checks.findings;
    }

    /**
     * Flags a key that exceeds the replication size limit, so that the preflight reports it as copied in one piece. A
     * resync never copies in chunks.
     */
    static BigKey flagIfOversized(BigKey big) {
        return new BigKey(big.key(), big.type(), big.elements(), big.bytes(), big.bytes() > MAX_KEY_BYTES);
    }

    private void checkSpread(List<Node> active, int replicas) {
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
                            + "), so each key gets only " + Formatting.copies(active.size())
                            + ": add nodes, or lower --replicas");
        }
        if (zones < Math.min(replicas, active.size())) {
            add(
                    WARNING,
                    "zones",
                    replicas + " replicas are placed in " + Formatting.plural(zones, "zone")
                            + ", so a zone failure loses several copies of a key: spread the nodes over " + replicas
                            + " zones");
        }
    }

    private void checkAddresses(List<Node> nodes) {
        Map<String, Node> byServer = new HashMap<>();
        for (Node node : nodes) {
            Node duplicate = node.isActive() ? byServer.putIfAbsent(MovingKeys.server(node), node) : null;
            if (duplicate != null) {
                add(
                        REFUSED,
                        "same-server",
                        "node " + duplicate.quotedId() + " and " + ServerFacts.name(node)
                                + " have the same address, and replicas need distinct servers: use a separate"
                                + " server for each node");
            }
        }
    }

    private void checkDumpFormat(ServerFacts first, ServerFacts server) {
        boolean known = first.dumpFormat() != 0 && server.dumpFormat() != 0;
        if (known
                ? first.dumpFormat() != server.dumpFormat()
                : !first.canRestoreFrom(server) || !server.canRestoreFrom(first)) {
            findings.add(server.finding(
                    WARNING,
                    "version",
                    " is " + server.productAndVersion() + ", and " + first + " is " + first.productAndVersion()
                            + ", so collections may be copied element by element, which is slower: use only features that both"
                            + " have, until all nodes run one version"));
        }
    }

    private void checkFunctions(List<ServerFacts> all) {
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

    private void checkLargeKeys(List<ServerFacts> all) {
        List<String> large = all.stream()
                .flatMap(server -> server.keys().bigKeys().stream())
                .filter(big -> big.bytes() > MAX_KEY_BYTES)
                .sorted(Comparator.comparing(BigKey::bytes).reversed())
                .map(big -> big.name() + " (" + big.type() + ", " + Formatting.bytes(big.bytes()) + ")")
                .distinct()
                .toList();
        if (!large.isEmpty()) {
            add(
                    RISK,
                    "large-keys",
                    "each write copies the whole key, and routers reject writes that grow a key beyond"
                            + " replication.largestKey (1 MiB unless set): split "
                            + Formatting.list(large, 2 * MAX_LISTED));
        }
    }

    /** Warns regardless of the current keys, because a queue is normally short or absent until its workers stall. */
    private void warnOfKeyLimit() {
        add(
                WARNING,
                "growing-keys",
                "a queue or other collection that grows beyond replication.largestKey (1 MiB unless set, about 2,600"
                        + " jobs of 400 bytes) rejects new entries with KEYTOOLARGE: cap its length, raise that limit,"
                        + " or use Redis replicas instead (docs/guides/choosing-a-backend.md#sentinel)");
    }

    private void checkEviction(List<ServerFacts> targets) {
        for (ServerFacts target : targets) {
            String policy = target.text("maxmemory_policy");
            if (!Set.of("", "noeviction").contains(policy)) {
                findings.add(PreflightFinding.ofNode(
                        WARNING,
                        "eviction",
                        target.node().id(),
                        "node " + target.node().quotedId() + " (" + policy + ")",
                        " may evict copies, which are then missing after a failover: set maxmemory-policy noeviction"
                                + " or, for a cache, set \"replication.lostKeys: miss\" in the router configuration"));
            }
        }
    }

    /** Checks that routers can publish a failover. One router with write access is enough. */
    private void checkStoreAccess(List<ConnectedRouters.RouterEntry> routers) {
        boolean anyCanPublish = routers.stream().anyMatch(router -> Objects.equals(router.canPublish(), true));
        String readOnlyRouters = names(routers, router -> Objects.equals(router.canPublish(), false));
        String unknown = names(routers, router -> router.canPublish() == null);
        if (!readOnlyRouters.isEmpty()) {
            add(
                    anyCanPublish ? WARNING : RISK,
                    "store",
                    "router " + readOnlyRouters
                            + " has no write access to the topology store, so it cannot fail over a node: grant"
                            + " access as described in docs/reference/topology-stores.md");
        } else if (!anyCanPublish && !unknown.isEmpty()) {
            add(
                    WARNING,
                    "unchecked",
                    "cannot determine whether any router (" + unknown
                            + ") has write access to the topology store: without it, no node can be failed over");
        }
    }

    private void checkRouterSupport(List<ConnectedRouters.RouterEntry> routers) {
        String unable = names(routers, router -> Objects.equals(router.supportsReplication(), false));
        String unknown = names(routers, router -> router.supportsReplication() == null);
        if (!unable.isEmpty()) {
            add(
                    REFUSED,
                    "routers",
                    "router " + unable + " cannot replicate, because it uses \"policy: reroute\": change its policy");
        }
        if (!unknown.isEmpty()) {
            add(
                    WARNING,
                    "unchecked",
                    "router " + unknown
                            + " does not report whether it can replicate: if it cannot, the move is aborted before"
                            + " any key is copied");
        }
    }

    private static String names(
            List<ConnectedRouters.RouterEntry> routers, Predicate<ConnectedRouters.RouterEntry> filter) {
        List<String> names = routers.stream()
                .filter(filter)
                .map(ConnectedRouters.RouterEntry::name)
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() ? "" : Formatting.list(names, MAX_LISTED);
    }

    private void add(PreflightFinding.Level level, String name, String text) {
        findings.add(new PreflightFinding(level, name, text));
    }
}
