package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.Finding.Level.REFUSED;
import static dev.clockwise.mover.preflight.Finding.Level.RISK;
import static dev.clockwise.mover.preflight.Finding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.inspect.Routers;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Judges the surveys of a move. It asks no server. For one use. */
final class Checks {

    private static final int LISTED = 3;

    private final Revision present;
    private final MovingKeys moving;
    private final List<Survey> sources;
    private final List<Survey> targets;
    private final Predicate<Node> wasOurs;
    private final Supplier<Optional<String>> whyOnlyCopies;
    private final List<Finding> findings = new ArrayList<>();

    /** {@code wasOurs} reports whether a recent document names the server of a node. */
    Checks(
            Revision present,
            MovingKeys moving,
            List<Survey> sources,
            List<Survey> targets,
            Predicate<Node> wasOurs,
            Supplier<Optional<String>> whyOnlyCopies) {
        this.present = present;
        this.moving = moving;
        this.sources = sources;
        this.targets = targets;
        this.wasOurs = wasOurs;
        this.whyOnlyCopies = whyOnlyCopies;
    }

    List<Finding> run() {
        List<Survey> all =
                Stream.concat(sources.stream(), targets.stream()).distinct().toList();
        all.forEach(this::kindOfServer);

        if (findings.isEmpty()) { // else the rest may only be the effects of a wrong address
            routers(all);
            all.forEach(this::strangers);
            findings.addAll(Safeguards.check(sources, targets, moving.copiesAfter() > 1));
            findings.addAll(wholeKeys(sources.stream()
                    .flatMap(source -> source.keys().bigToCopy().stream())
                    .map(big -> moving.isReplicated() ? ReplicaChecks.asCopied(big) : big)
                    .toList()));
            if (moving.isReplicated()) {
                findings.addAll(ReplicaChecks.ofServers(moving, all, targets));
            }
            for (Survey target : targets) {
                if (!moving.isReplicated()) {
                    versions(target);
                }
                memory(target);
                settings(target);
                keysInTheWay(target);
            }
        }
        return findings;
    }

    private void kindOfServer(Survey server) {
        if (server.release() < 602) {
            add(REFUSED, "version", server + " must be Redis 6.2 or newer (was " + server.version() + "): upgrade it");
        }
        if (server.number("cluster_enabled") == 1) {
            findings.add(cluster(server.node()));
        }
        if (!server.text("role").equals("master")) {
            add(REFUSED, "replica", server + " is a replica: give it the address of a primary");
        }
        List<String> databases = server.info().fields().keySet().stream()
                .filter(field -> field.matches("db[1-9][0-9]*"))
                .sorted()
                .map(database -> database + " (" + Wording.plural(server.number(database), "key") + ")")
                .toList();
        if (!databases.isEmpty()) {
            add(
                    REFUSED,
                    "databases",
                    server + " uses " + Wording.list(databases, 16)
                            + ", and only db0 can move: bring those keys to another server first");
        }
        if (!server.rights().removed().isEmpty()) {
            add(
                    REFUSED,
                    "rights",
                    server + " does not know "
                            + String.join(", ", server.rights().removed())
                            + ": its service or rename-command has removed that, and no right brings it back; see \"Managed services\" in docs/router.md");
        }
        if (!server.rights().missing().isEmpty()) {
            add(
                    REFUSED,
                    "rights",
                    server + " forbids " + String.join(", ", server.rights().missing())
                            + ": allow that for the user in its address");
        }
    }

    static Finding cluster(Node node) {
        return new Finding(
                REFUSED,
                "cluster",
                "node " + node.quotedId()
                        + " is part of a Redis Cluster: name a plain server, or move the cluster with -t cluster://HOST:PORT");
    }

    private void routers(List<Survey> all) {
        Set<String> ours = new TreeSet<>();
        sources.forEach(source -> source.routers().forEach(router -> ours.add(router.name())));
        Set<String> foreign = new TreeSet<>();
        Set<String> behind = new TreeSet<>();
        for (Survey server : all) {
            long nodes = nodesAt(server);
            for (Routers.Seen router : server.routers()) {
                String name = router.name() + " on " + router.host();
                // A server of several nodes has several roles. And a mover that still runs puts routers ahead.
                boolean differs = (router.state() == Routers.State.DIFFERENT && nodes == 1)
                        || (router.state() == Routers.State.AHEAD
                                && present.next().isEmpty());
                if (nodes == 0 ? !ours.contains(router.name()) : differs) {
                    foreign.add(name);
                } else if (nodes > 0 && router.state() == Routers.State.BEHIND) {
                    behind.add(name);
                }
            }
        }
        if (!foreign.isEmpty()) {
            add(
                    RISK,
                    "routers",
                    "another topology is served at these servers, by " + listed(foreign)
                            + ": check the addresses, and name the file or store that the routers follow");
        }
        if (!behind.isEmpty()) {
            add(
                    WARNING,
                    "routers",
                    "version " + present.version() + " has not reached " + listed(behind)
                            + ": see clockwise topology routers; a router must follow this very file or store");
        }
        if (!sources.isEmpty()
                && all.stream().allMatch(server -> server.routers().isEmpty())) {
            add(WARNING, "routers", "no router is connected: make sure that all clients will use the new topology");
        }
    }

    /** So many active nodes have this server now. */
    private long nodesAt(Survey server) {
        String address = MovingKeys.server(server.node());
        return present.topology().nodes().stream()
                .filter(node -> node.isActive() && MovingKeys.server(node).equals(address))
                .count();
    }

    private void strangers(Survey server) {
        if (!server.strangers().isEmpty()) {
            add(
                    RISK,
                    "clients",
                    server + " has clients that bypass the routers, " + listed(server.strangers())
                            + ": stop them, or they lose the keys that move");
        }
    }

    /** Such a copy stops all clients of two servers, and not only the writers of the key. */
    static List<Finding> wholeKeys(List<BigKey> big) {
        return big.stream()
                .filter(BigKey::whole)
                .max(Comparator.comparing(BigKey::bytes))
                .map(largest -> largest.refusal()
                        .map(why -> new Finding(REFUSED, "whole-keys", why))
                        .orElseGet(() -> new Finding(
                                WARNING,
                                "whole-keys",
                                "some big keys can only be copied whole, and all clients of both servers wait for that: about "
                                        + Wording.count(largest.copyTime().toMillis()) + " ms for " + largest.name())))
                .stream()
                .toList();
    }

    private void versions(Survey target) {
        anySource(source -> !target.reads(source))
                .ifPresent(
                        source -> add(
                                WARNING,
                                "version",
                                target + " is " + target.version() + " and may refuse the DUMP of " + source.version()
                                        + " (" + source
                                        + "): then collections are copied by elements, which is slower, and a key that needs a feature which it lacks cancels the move"));
    }

    private void memory(Survey target) {
        long coming = sources.stream()
                .mapToLong(source -> source.keys().bytesTo(target.node()))
                .sum();
        if (coming == 0 && moving.isReplicated()) {
            return;
        }
        long needed = target.number("used_memory") - target.keys().bytesInTheWay() + coming;
        String limit = target.number("maxmemory") > 0 ? "maxmemory" : "total_system_memory";
        long most = target.number(limit);
        if (most > 0 && needed > 0.9 * most) {
            boolean caches = target.evicts() && sources.stream().allMatch(Survey::isCache);
            add(
                    needed > most && !caches ? RISK : WARNING,
                    "memory",
                    target + " needs about " + Wording.bytes(needed) + ", and its " + limit + " is "
                            + Wording.bytes(most) + (target.evicts() ? ", where it evicts keys" : ", where writes fail")
                            + ": give it more memory, or fewer keys");
        } else if (target.text("maxmemory").equals("0")) {
            add(
                    WARNING,
                    "memory",
                    target + " has no maxmemory, so only its machine or container limits the " + Wording.bytes(needed)
                            + " that it needs: set maxmemory");
        }
    }

    /** What the keys had at a source, they should have at the target too. */
    private void settings(Survey target) {
        anySource(source -> source.evicts() != target.evicts() || source.isCache() != target.isCache())
                .ifPresent(source -> add(
                        WARNING,
                        "eviction",
                        target + " " + eviction(target) + ", but " + source + " " + eviction(source)
                                + ": set maxmemory and its policy alike"));
        anySource(source -> Objects.equals(source.saves(), true) && Objects.equals(target.saves(), false))
                .ifPresent(source -> add(
                        WARNING,
                        "persistence",
                        target + " saves nothing to disk, but " + source
                                + " does: set appendonly or save, or a restart loses the keys"));
        anySource(source -> source.number("connected_slaves") > 0 && target.number("connected_slaves") == 0)
                .ifPresent(source ->
                        add(WARNING, "replica", target + " has no replica, but " + source + " has: give it one"));
        anySource(source -> source.number("number_of_libraries") > target.number("number_of_libraries"))
                .ifPresent(source -> add(
                        WARNING,
                        "functions",
                        target + " has fewer function libraries than " + source
                                + ": copy them by FUNCTION DUMP and FUNCTION RESTORE"));
    }

    private static String eviction(Survey server) {
        return server.evicts() ? "evicts by " + server.text("maxmemory_policy") : "never evicts";
    }

    private void keysInTheWay(Survey target) {
        long doomed = target.keys().inTheWay();
        String deletes = "the move deletes " + (target.keys().isWhole() ? "" : "about ") + Wording.plural(doomed, "key")
                + " at " + target;
        if ((doomed > 0 || !target.keys().isWhole()) && !wasOurs.test(target.node())) {
            add(RISK, "not-empty", deletes + ", which is new here and not empty: check its address, or empty it");
        } else if (doomed > 0) {
            Optional<String> why = whyOnlyCopies.get();
            if (why.isPresent()) {
                add(RISK, "not-empty", deletes + ", which may be the only copies, because " + why.get());
            } else {
                add(WARNING, "not-empty", deletes + ": an earlier change has left them, and no router serves them");
            }
        }
    }

    private Optional<Survey> anySource(Predicate<Survey> which) {
        return sources.stream().filter(which).findFirst();
    }

    private static String listed(Collection<String> names) {
        return Wording.list(List.copyOf(names), LISTED);
    }

    private void add(Finding.Level level, String name, String text) {
        findings.add(new Finding(level, name, text));
    }
}
