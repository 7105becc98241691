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
import java.util.function.IntPredicate;

/** Keeps the topology unchanged while routers of several releases serve it, except for repairs. */
final class ReleaseChecks {
    private static final int MAX_LISTED = 3;
    private static final int LEVEL_OF_1_4 = 4;
    private static final Check.Probe<Routers> ROUTERS = ReleaseChecks::readRouters;

    /** A router of another major or minor release is connected. */
    static final Check<Routers> OTHER_RELEASE = new Check<>(ROUTERS, ReleaseChecks::otherRelease);

    /** A connected router may be unable to read the next document. */
    static final Check<Routers> REJECTED_DOCUMENT = new Check<>(ROUTERS, ReleaseChecks::rejectedDocument);

    /**
     * The routers at the fleet's servers.
     *
     * @param unlisted the running servers that have not listed their clients
     * @param isUnanswered whether servers were asked, may be running, and none has listed its clients
     * @param isRepair whether the change is a repair, which is allowed beside routers of another release
     */
    record Routers(List<String> names, List<Node> unlisted, boolean isUnanswered, boolean isRepair) {
        List<String> withLevel(IntPredicate level) {
            return names.stream()
                    .filter(name -> level.test(Release.levelOf(name)))
                    .toList();
        }
    }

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
                listed.isEmpty()
                        && (!unlisted.isEmpty()
                                || contacts.values().stream()
                                        .anyMatch(contact -> contact.status() == ServerSurvey.Status.SILENT)),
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
            return new Routers(List.of(), List.of(), true, false);
        }
        return new Routers(names, List.of(), false, false);
    }

    private static List<Problem> otherRelease(Change change, Routers routers) {
        if (!change.changesRevision() || routers.isRepair) {
            return List.of();
        }
        List<String> others = routers.withLevel(level -> level != Release.LEVEL);
        if (others.isEmpty()) {
            return Problem.unchecked("could not list the routers at node " + Problem.listIds(routers.unlisted), "")
                    .onlyIf(!routers.unlisted.isEmpty());
        }
        return List.of(Problem.found(
                "router " + Formatting.list(others, MAX_LISTED) + " runs another release than this command ("
                        + Release.CURRENT + ")",
                "finish the upgrade first (docs/guides/upgrade.md)"));
    }

    private static List<Problem> rejectedDocument(Change change, Routers routers) {
        boolean addsCacheField = change.after().isCache()
                && (change.kind() == Change.Kind.RESTORE || !change.before().isCache());
        if (addsCacheField) {
            List<String> older = routers.withLevel(level -> level <= LEVEL_OF_1_4);
            return older.isEmpty()
                    ? Problem.unchecked(
                                    "no server has listed its routers, and one of an older release would reject the field \"cache\"",
                                    "check the network and the nodes' credentials")
                            .onlyIf(routers.isUnanswered)
                    : List.of(refusal(older, "an older release, which rejects the field \"cache\""));
        }
        // The fields that earlier releases accept are not known.
        List<String> unsupported = routers.withLevel(level -> level < LEVEL_OF_1_4);
        return unsupported.isEmpty()
                        || !change.changesRevision()
                        || change.kind() == Change.Kind.CREATE
                        || change.kind() == Change.Kind.RESTORE
                        || routers.isRepair
                ? List.of()
                : List.of(refusal(unsupported, "an older release than 1.4, which may reject the new document"));
    }

    private static Problem refusal(List<String> routers, String release) {
        return Problem.found(
                "router " + Formatting.list(routers, MAX_LISTED) + " runs " + release, "upgrade or stop it first");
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
