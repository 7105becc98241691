package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.Finding.Level.REFUSED;
import static dev.clockwise.mover.preflight.Finding.Level.RISK;
import static dev.clockwise.mover.preflight.Finding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.mover.audit.Routers;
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
    private final List<Survey> givers;
    private final List<Survey> takers;
    private final Predicate<Node> wasOurs;
    private final Supplier<Optional<String>> whyOnlyCopies;
    private final List<Finding> findings = new ArrayList<>();

    /** {@code wasOurs} tells whether a recent document names the server of a node. */
    Checks(
            Revision present,
            List<Survey> givers,
            List<Survey> takers,
            Predicate<Node> wasOurs,
            Supplier<Optional<String>> whyOnlyCopies) {
        this.present = present;
        this.givers = givers;
        this.takers = takers;
        this.wasOurs = wasOurs;
        this.whyOnlyCopies = whyOnlyCopies;
    }

    List<Finding> run() {
        List<Survey> all =
                Stream.concat(givers.stream(), takers.stream()).distinct().toList();
        all.forEach(this::kindOfServer);

        if (findings.isEmpty()) { // else the rest may only be the effects of a wrong address
            routers(all);
            all.forEach(this::strangers);
            findings.addAll(Safeguards.check(givers, takers));
            findings.addAll(wholeKeys(givers.stream()
                    .flatMap(giver -> giver.keys().big().stream())
                    .toList()));
            for (Survey taker : takers) {
                versions(taker);
                memory(taker);
                settings(taker);
                keysInTheWay(taker);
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
        List<String> databases = server.fields().keySet().stream()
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
                        + " is part of a Redis Cluster, which moves its keys itself: name a plain server");
    }

    private void routers(List<Survey> all) {
        Set<String> ours = new TreeSet<>();
        givers.forEach(giver -> giver.routers().forEach(router -> ours.add(router.name())));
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
        if (!givers.isEmpty()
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

    private void versions(Survey taker) {
        anyGiver(giver -> !taker.reads(giver))
                .ifPresent(
                        giver -> add(
                                WARNING,
                                "version",
                                taker + " is " + taker.version() + " and may refuse the DUMP of " + giver.version()
                                        + " (" + giver
                                        + "): then collections are copied by elements, which is slower, and a key that needs a feature which it lacks cancels the move"));
    }

    private void memory(Survey taker) {
        long coming = givers.stream()
                .mapToLong(giver -> giver.keys().bytesTo(taker.node()))
                .sum();
        long needed = taker.number("used_memory") - taker.keys().bytesInTheWay() + coming;
        String limit = taker.number("maxmemory") > 0 ? "maxmemory" : "total_system_memory";
        long most = taker.number(limit);
        if (most > 0 && needed > 0.9 * most) {
            boolean caches = taker.evicts() && givers.stream().allMatch(Survey::isCache);
            add(
                    needed > most && !caches ? RISK : WARNING,
                    "memory",
                    taker + " needs about " + Wording.bytes(needed) + ", and its " + limit + " is "
                            + Wording.bytes(most) + (taker.evicts() ? ", where it evicts keys" : ", where writes fail")
                            + ": give it more memory, or fewer keys");
        } else if (taker.text("maxmemory").equals("0")) {
            add(
                    WARNING,
                    "memory",
                    taker + " has no maxmemory, so only its machine or container limits the " + Wording.bytes(needed)
                            + " that it needs: set maxmemory");
        }
    }

    /** What the keys had at a giver, they should have at the taker too. */
    private void settings(Survey taker) {
        anyGiver(giver -> giver.evicts() != taker.evicts() || giver.isCache() != taker.isCache())
                .ifPresent(giver -> add(
                        WARNING,
                        "eviction",
                        taker + " " + eviction(taker) + ", but " + giver + " " + eviction(giver)
                                + ": set maxmemory and its policy alike"));
        anyGiver(giver -> Objects.equals(giver.saves(), true) && Objects.equals(taker.saves(), false))
                .ifPresent(giver -> add(
                        WARNING,
                        "persistence",
                        taker + " saves nothing to disk, but " + giver
                                + " does: set appendonly or save, or a restart loses the keys"));
        anyGiver(giver -> giver.number("connected_slaves") > 0 && taker.number("connected_slaves") == 0)
                .ifPresent(giver ->
                        add(WARNING, "replica", taker + " has no replica, but " + giver + " has: give it one"));
        anyGiver(giver -> giver.number("number_of_libraries") > taker.number("number_of_libraries"))
                .ifPresent(giver -> add(
                        WARNING,
                        "functions",
                        taker + " has fewer function libraries than " + giver
                                + ": copy them by FUNCTION DUMP and FUNCTION RESTORE"));
    }

    private static String eviction(Survey server) {
        return server.evicts() ? "evicts by " + server.text("maxmemory_policy") : "never evicts";
    }

    private void keysInTheWay(Survey taker) {
        long doomed = taker.keys().inTheWay();
        String deletes = "the move deletes " + (taker.keys().isWhole() ? "" : "about ") + Wording.plural(doomed, "key")
                + " at " + taker;
        if ((doomed > 0 || !taker.keys().isWhole()) && !wasOurs.test(taker.node())) {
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

    private Optional<Survey> anyGiver(Predicate<Survey> which) {
        return givers.stream().filter(which).findFirst();
    }

    private static String listed(Collection<String> names) {
        return Wording.list(List.copyOf(names), LISTED);
    }

    private void add(Finding.Level level, String name, String text) {
        findings.add(new Finding(level, name, text));
    }
}
