package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.probe.SeenVersions;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Keeps the topology unchanged while routers of several releases serve it, except for repairs. */
final class ReleaseChecks {
    private static final int MAX_LISTED = 3;

    /** A router of another major or minor release is connected. */
    static final Check<Routers> OTHER_RELEASE = new Check<>(ReleaseChecks::readRouters, ReleaseChecks::otherRelease);

    /**
     * The routers at the fleet's servers.
     *
     * @param unlisted the running servers that have not listed their clients
     * @param isRepair whether the change is a repair, which is allowed beside routers of another release
     */
    record Routers(List<String> names, List<Node> unlisted, boolean isRepair) {}

    private ReleaseChecks() {}

    private static Routers readRouters(Change change, ServerSurvey servers) {
        if (ClusterReference.isCluster(change.before())) {
            return readClusterRouters(change, servers.access());
        }
        Map<Node, ServerSurvey.Contact> contacts = servers.contact(
                change.before().nodes().stream().filter(Node::isActive).toList());
        SeenVersions seen = servers.seen(change.current(), change.next());
        List<Node> listed = seen.servers().stream()
                .filter(SeenVersions.Server::listsClients)
                .map(SeenVersions.Server::node)
                .toList();
        List<Node> unlisted = new ArrayList<>(servers.running(SeenVersions.nodesToQuery(change.current())));
        unlisted.removeIf(node -> listed.stream().anyMatch(other -> other.id().equals(node.id())));
        return new Routers(
                seen.routers().map(Presence::router).distinct().sorted().toList(),
                unlisted,
                onlyReplacesDeadNodes(change, contacts)
                        || ServedOwnersChecks.findServedIfUndone(change, servers)
                                .filter(served -> served.topology().equalsIgnoringEpoch(change.after()))
                                .isPresent());
    }

    /** A cluster that cannot be read has no routers, so that its URI can be corrected. */
    private static Routers readClusterRouters(Change change, ServerAccess access) {
        List<String> names = List.of();
        try {
            if (DocumentChecks.seedsOf(change.before()).stream().map(Node::of).allMatch(access::allows)) {
                names = ConnectedRouters.query(change.current(), access.options()).entries().stream()
                        .map(ConnectedRouters.RouterEntry::name)
                        .toList();
            }
        } catch (IllegalArgumentException | MoveException unreadable) {
            return new Routers(List.of(), List.of(), false);
        }
        return new Routers(names, List.of(), false);
    }

    private static List<Problem> otherRelease(Change change, Routers routers) {
        if (!change.changesRevision() || routers.isRepair) {
            return List.of();
        }
        List<String> others = routers.names.stream()
                .filter(name -> Release.levelOf(name) != Release.LEVEL)
                .toList();
        if (others.isEmpty()) {
            return Problem.unchecked("could not list the routers at node " + Problem.listIds(routers.unlisted), "")
                    .onlyIf(!routers.unlisted.isEmpty());
        }
        return List.of(Problem.found(
                "router " + Formatting.list(others, MAX_LISTED) + " runs another release than this command ("
                        + Release.CURRENT + ")",
                "finish the upgrade first (docs/guides/upgrade.md)"));
    }

    /** Returns whether the change only removes dead nodes, or replaces them or their servers. */
    private static boolean onlyReplacesDeadNodes(Change change, Map<Node, ServerSurvey.Contact> contacts) {
        Topology before = change.before();
        Topology after = change.after();
        List<Node> changed = before.nodes().stream()
                .filter(node -> after.node(node.id())
                        .filter(next -> Objects.equals(next.address(), node.address())
                                && next.weight().compareTo(node.weight()) == 0
                                && Objects.equals(next.zone(), node.zone()))
                        .isEmpty())
                .toList();
        return !changed.isEmpty()
                && changed.stream()
                        .allMatch(node ->
                                contacts.containsKey(node) && contacts.get(node).isDead())
                && after.nodes().size() <= before.nodes().size()
                && settingsOf(before).equals(settingsOf(after));
    }

    /** Omits the unsharded node and the options of the rule, which may name the dead node. */
    private static List<?> settingsOf(Topology topology) {
        return List.of(
                topology.rule().isPlanned() ? topology.rule().type() : topology.rule(),
                topology.replicas(),
                topology.databases(),
                topology.isCache(),
                topology.sharding().map(sharding -> List.of(sharding.allPrefixes(), sharding.followsTags())));
    }
}
