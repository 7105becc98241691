package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.PreflightFinding.Level.REFUSED;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.RISK;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.mover.server.UnservedKeys;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives preflight findings from the {@link ServerFacts} of each server, without contacting the servers. Single-use.
 */
final class ServerChecks {

    private static final int MAX_LISTED = 3;

    private final Revision current;
    private final MovingKeys moving;
    private final List<ServerFacts> sources;

    /** The first source of each {@linkplain #configurationOf configuration}. Every target is compared with these. */
    private final List<ServerFacts> distinctSources;

    private final List<ServerFacts> targets;
    private final Predicate<Node> wasInFleet;
    private final Map<String, StrayKeys> conflictsByServer = new HashMap<>();
    private final IntFunction<Optional<String>> dataLossRisk;
    private final List<PreflightFinding> findings = new ArrayList<>();

    /** Creates the checks. {@code wasInFleet} returns whether a recent topology includes a node's server. */
    ServerChecks(
            Revision current,
            MovingKeys moving,
            List<ServerFacts> sources,
            List<ServerFacts> targets,
            Predicate<Node> wasInFleet,
            Map<Node, StrayKeys> conflicts,
            IntFunction<Optional<String>> dataLossRisk) {
        this.current = current;
        this.moving = moving;
        this.sources = sources;
        Map<List<Object>, ServerFacts> byConfiguration = new LinkedHashMap<>();
        sources.forEach(source -> byConfiguration.putIfAbsent(configurationOf(source), source));
        this.distinctSources = List.copyOf(byConfiguration.values());
        this.targets = targets;
        this.wasInFleet = wasInFleet;
        this.dataLossRisk = dataLossRisk;
        conflicts.forEach((node, keys) -> conflictsByServer.put(MovingKeys.server(node), keys));
    }

    /** Returns everything about a source that {@link #checkVersions} and {@link #checkSettings} compare. */
    private static List<Object> configurationOf(ServerFacts source) {
        return List.of(
                source.versionNumber(),
                source.number("valkey_version"),
                source.settings().values(),
                source.settings().modules(),
                Objects.equals(source.persistenceEnabled(), true),
                source.number("connected_slaves"),
                source.number("number_of_libraries"));
    }

    List<PreflightFinding> run() {
        List<ServerFacts> all =
                Stream.concat(sources.stream(), targets.stream()).distinct().toList();
        all.forEach(this::checkServerType);

        if (findings.isEmpty()) { // otherwise, further findings may only be symptoms of a wrong address
            checkRouters(
                    all.stream().filter(server -> !server.inTargetCluster()).toList());
            all.forEach(this::checkDirectClients);
            sources.forEach(source -> findings.addAll(source.moduleFindings()));
            findings.addAll(Safeguards.check(sources, targets, moving.copiesAfter() > 1));
            findings.addAll(checkWholeKeys(sources.stream()
                    .flatMap(source -> source.keys().bigKeysToCopy().stream())
                    .map(big -> moving.isReplicated() ? ReplicaChecks.flagIfOversized(big) : big)
                    .toList()));
            if (moving.isReplicated()) {
                findings.addAll(ReplicaChecks.checkServers(moving, all, targets));
            }
            IncomingKeys incoming = new IncomingKeys(sources);
            for (ServerFacts target : targets) {
                if (!moving.isReplicated()) {
                    checkVersions(target);
                }
                checkMemory(target, incoming.to(target.node()).bytes());
                checkSettings(target);
                target.aofReplay().ifPresent(findings::add);
                if (!target.inTargetCluster()) {
                    checkConflictingKeys(target);
                }
            }
        }
        return findings;
    }

    private void checkServerType(ServerFacts server) {
        if (server.versionNumber() < 602) {
            add(
                    REFUSED,
                    "version",
                    server,
                    " must be Redis 6.2 or newer (was " + server.productAndVersion() + "): upgrade it");
        }
        if (server.number("cluster_enabled") == 1 && !server.inTargetCluster()) {
            findings.add(clusterNodeFinding(server.node()));
        }
        if (!server.text("role").equals("master")) {
            add(REFUSED, "replica", server, " is a replica: set its address to a primary");
        }
        UnservedKeys.describe(server.info(), moving.after().topology().databases())
                .ifPresent(problem -> add(REFUSED, DatabaseChecks.NAME, server, problem));
        if (!server.permissions().unsupported().isEmpty()) {
            add(
                    REFUSED,
                    "rights",
                    server,
                    " does not support "
                            + String.join(", ", server.permissions().unsupported())
                            + ": the provider or rename-command has disabled it, and no ACL can enable it; see"
                            + " \"Managed services\" in docs/reference/router.md");
        }
        if (!server.permissions().forbidden().isEmpty()) {
            add(
                    REFUSED,
                    "rights",
                    server,
                    " forbids "
                            + String.join(", ", server.permissions().forbidden())
                            + ": allow that for the user in its address");
        }
    }

    static PreflightFinding clusterNodeFinding(Node node) {
        return PreflightFinding.ofNode(
                REFUSED,
                "cluster",
                node.id(),
                "node " + node.quotedId(),
                " is part of a Redis Cluster: name a standalone server, or move the cluster with -t"
                        + " cluster://HOST:PORT");
    }

    private void checkRouters(List<ServerFacts> all) {
        Set<String> sourceRouters = new TreeSet<>();
        sources.forEach(source -> source.routers().forEach(router -> sourceRouters.add(router.name())));
        Set<String> activeServers = current.topology().nodes().stream()
                .filter(Node::isActive)
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
        Set<String> foreign = new TreeSet<>();
        Set<String> behind = new TreeSet<>();
        for (ServerFacts server : all) {
            boolean isActive = activeServers.contains(MovingKeys.server(server.node()));
            for (ConnectedRouters.RouterEntry router : server.routers()) {
                String name = router.name() + " on " + router.host();
                // Ignore AHEAD while another mover is running.
                boolean differs = router.state() == ConnectedRouters.State.DIFFERENT
                        || (router.state() == ConnectedRouters.State.AHEAD
                                && current.next().isEmpty());
                if (isActive ? differs : !sourceRouters.contains(router.name())) {
                    foreign.add(name);
                } else if (isActive && router.state() == ConnectedRouters.State.BEHIND) {
                    behind.add(name);
                }
            }
        }
        if (!foreign.isEmpty()) {
            add(
                    RISK,
                    "routers",
                    "another topology is served at these servers, by " + formatList(foreign)
                            + ": check the addresses, and name the file or store that the routers follow");
        }
        if (!behind.isEmpty()) {
            add(
                    WARNING,
                    "routers",
                    "version " + current.version() + " has not reached " + formatList(behind)
                            + ": see clockwise topology routers; routers must follow this same file or store");
        }
        if (!sources.isEmpty()
                && all.stream().allMatch(server -> server.routers().isEmpty())) {
            add(WARNING, "routers", "no router is connected: make sure that all clients will use the new topology");
        }
    }

    private void checkDirectClients(ServerFacts server) {
        if (!server.directClients().isEmpty()) {
            add(
                    RISK,
                    "clients",
                    server,
                    " has clients that bypass the routers, " + formatList(server.directClients()),
                    ": stop them, or they lose the keys that move");
        }
    }

    /** Reports big keys that must be copied with one command, which blocks all clients of both servers. */
    static List<PreflightFinding> checkWholeKeys(List<BigKey> big) {
        return big.stream()
                .filter(BigKey::whole)
                .max(Comparator.comparing(BigKey::bytes))
                .map(largest -> largest.sizeError()
                        .map(reason -> new PreflightFinding(REFUSED, "whole-keys", reason))
                        .orElseGet(() -> new PreflightFinding(
                                WARNING,
                                "whole-keys",
                                "some big keys can only be copied whole, which blocks all clients of"
                                        + " both servers: about "
                                        + Formatting.count(largest.copyTime().toMillis()) + " ms for "
                                        + largest.label())))
                .stream()
                .toList();
    }

    private void checkVersions(ServerFacts target) {
        anySource(source -> !target.canRestoreFrom(source))
                .ifPresent(source -> add(
                        WARNING,
                        "version",
                        target,
                        " is " + target.productAndVersion() + " and may reject the DUMP format of "
                                + source.productAndVersion()
                                + " (" + source
                                + "): collections would then be copied by elements, which is slower, and a"
                                + " key that uses an unsupported feature would cancel the move"));
    }

    private void checkMemory(ServerFacts target, long incomingBytes) {
        if (incomingBytes == 0 && moving.isReplicated()) {
            return;
        }
        long needed = target.number("used_memory") - target.keys().conflictingBytes() + incomingBytes;
        String limit = target.number("maxmemory") > 0 ? "maxmemory" : "total_system_memory";
        long limitBytes = target.number(limit);
        if (limitBytes > 0 && needed > 0.9 * limitBytes) {
            boolean caches = target.hasEvictionPolicy() && sources.stream().allMatch(ServerFacts::isCache);
            add(
                    needed > limitBytes && !caches ? RISK : WARNING,
                    "memory",
                    target,
                    " needs about " + Formatting.bytes(needed),
                    ", and its " + limit + " is "
                            + Formatting.bytes(limitBytes)
                            + (target.hasEvictionPolicy()
                                    ? ", above which it evicts keys"
                                    : ", above which writes fail")
                            + ": give it more memory, or fewer keys");
        } else if (target.text("maxmemory").equals("0")) {
            add(
                    WARNING,
                    "memory",
                    target,
                    " needs about " + Formatting.bytes(needed),
                    " and has no maxmemory, so only its machine or container limits it: set maxmemory");
        }
    }

    /** Checks that a target has the same settings, persistence, replicas and functions as the sources. */
    private void checkSettings(ServerFacts target) {
        findings.addAll(target.settings()
                .compareWith(distinctSources.stream().map(ServerFacts::settings).toList()));
        anySource(source -> Objects.equals(source.persistenceEnabled(), true)
                        && Objects.equals(target.persistenceEnabled(), false))
                .ifPresent(source -> add(
                        WARNING,
                        "persistence",
                        target,
                        " saves nothing to disk, but " + source
                                + " does: set appendonly or save, or a restart loses the keys"));
        anySource(source -> source.number("connected_slaves") > 0 && target.number("connected_slaves") == 0)
                .ifPresent(source ->
                        add(WARNING, "replica", target, " has no replica, but " + source + " does: add a replica"));
        anySource(source -> source.number("number_of_libraries") > target.number("number_of_libraries"))
                .ifPresent(source -> add(
                        WARNING,
                        "functions",
                        target,
                        " has fewer function libraries than " + source
                                + ": copy them by FUNCTION DUMP and FUNCTION RESTORE"));
    }

    private void checkConflictingKeys(ServerFacts target) {
        StrayKeys conflicts = conflictsByServer.getOrDefault(MovingKeys.server(target.node()), StrayKeys.NONE);
        long conflicting = conflicts.census().total();
        String deletes = "the move deletes " + (conflicts.census().isExact() ? "" : "about ")
                + Formatting.plural(conflicting, "key") + " at " + target;
        String id = target.node().id();
        // The risks are never merged, so that the operator sees how many keys each server would lose.
        if ((conflicting > 0 || target.keys().exceedsDefaultSample()) && !wasInFleet.test(target.node())) {
            String problem = ", which is new to this fleet and not empty: check its address, or empty it";
            findings.add(PreflightFinding.ofNode(RISK, "not-empty", id, "", deletes + problem));
        } else if (conflicting > 0) {
            String leftOver = ": they are left over from an earlier change, and no router serves them";
            findings.add(dataLossRisk
                    .apply(conflicts.highestDatabase())
                    .or(() -> describeOnlyCopies(conflicts))
                    .map(reason -> deletes + ", which may be the only copies, because " + reason)
                    .map(text -> PreflightFinding.ofNode(RISK, "not-empty", id, "", text))
                    .orElse(PreflightFinding.ofNode(WARNING, "not-empty", id, deletes, leftOver)));
        }
    }

    private static Optional<String> describeOnlyCopies(StrayKeys conflicts) {
        return Optional.of(conflicts.census())
                .filter(census -> census.count(StrayKeys.Origin.ONLY_COPY) > 0)
                .map(census -> "their owners lack " + census.describe(StrayKeys.Origin.ONLY_COPY, "key")
                        + " that no move has left there: " + StrayKeys.REMEDY);
    }

    /** The filter may read only what {@link #configurationOf} includes. */
    private Optional<ServerFacts> anySource(Predicate<ServerFacts> filter) {
        return distinctSources.stream().filter(filter).findFirst();
    }

    private static String formatList(Collection<String> names) {
        return Formatting.list(List.copyOf(names), MAX_LISTED);
    }

    private void add(PreflightFinding.Level level, String name, ServerFacts server, String problem) {
        findings.add(server.finding(level, name, problem));
    }

    /** Adds a finding with a detail that may differ between servers that have the same problem. */
    private void add(PreflightFinding.Level level, String name, ServerFacts server, String detail, String problem) {
        findings.add(PreflightFinding.ofNode(level, name, server.node().id(), server + detail, problem));
    }

    private void add(PreflightFinding.Level level, String name, String text) {
        findings.add(new PreflightFinding(level, name, text));
    }
}
