package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.testkit.KeyHistory;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Outage;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;

/** Looks into the servers. It goes by the newest document, and by what has really happened to each server. */
final class Copies {
    private final Cast cast;
    private Placement placement;

    Copies(Cast cast) {
        this.cast = cast;
        this.placement = Placement.of(cast.store.newest().topology());
    }

    private Revision document() {
        return cast.store.newest();
    }

    private Optional<Replication> section() {
        return document().replication().filter(section -> section.replicas() > 1);
    }

    /** Empty without replication. */
    private Optional<Member> member(Node node) {
        return section().flatMap(section -> section.member(node.id()));
    }

    List<Node> nodes() {
        return document().topology().nodes();
    }

    List<Node> holders(String key) {
        if (!placement.topology().equals(document().topology())) {
            placement = Placement.of(document().topology());
        }
        return placement.owners(key, document().storedReplicas());
    }

    static boolean is(Revision revision, Node node, Member.State state) {
        return revision.replication()
                .flatMap(section -> section.member(node.id()))
                .filter(member -> member.state() == state)
                .isPresent();
    }

    /** Whether it is in sync, and its server has lost nothing. */
    boolean isGood(Node node) {
        ModelServer server = cast.server(node);
        return member(node)
                .map(member -> member.isInSync() && server.hasKept(member.incarnation()))
                .orElse(!server.lostData);
    }

    /** Only the script notices a flush behind the routers. So plain reads find no key there until the failover. */
    boolean hasFlushedHolder(String key) {
        return holders(key).stream()
                .anyMatch(node -> member(node)
                        .filter(member -> member.isInSync() && cast.server(node).wasFlushedIn(member.incarnation()))
                        .isPresent());
    }

    /** Whether all nodes are good, and every key has an in-sync copy. */
    boolean isSettled() {
        return section().isEmpty() || (bad() == 0 && section().get().outages().isEmpty());
    }

    private Optional<Outage> outageOf(String key) {
        return section()
                .flatMap(section ->
                        section.outageOf(holders(key).stream().map(Node::id).toList()));
    }

    /** Whether a last holder of an unavailable key still has its data. */
    private boolean hasSurvived(String key, Outage outage) {
        return holders(key).stream()
                .anyMatch(node -> member(node)
                        .filter(member -> outage.hasCompleteCopy(member)
                                && cast.server(node).hasKept(member.incarnation()))
                        .isPresent());
    }

    private boolean isCache() {
        return cast.replication.lostKeys() == LostKeys.MISS;
    }

    /** Whether one more node may fail while each key keeps a good copy. */
    boolean tolerateAnother() {
        return section().filter(section -> bad() < section.tolerated()).isPresent();
    }

    /** Whether routers have done all that they may, and some keys are left whose last copies have restarted. */
    boolean needOperator() {
        return !isCache()
                && section()
                        .filter(section -> bad() == 0
                                ? !section.outages().isEmpty()
                                        && cast.traffic.keys.stream()
                                                .noneMatch(key -> outageOf(key)
                                                        .filter(outage -> hasSurvived(key, outage))
                                                        .isPresent())
                                : section.notInSync().isEmpty() && bad() == nodes().size())
                        .isPresent();
    }

    private long bad() {
        return nodes().stream().filter(node -> !isGood(node)).count();
    }

    /** Each good copy must have all acknowledged writes now. The promise ends for a key whose last good copy is lost. */
    void look() {
        long now = cast.world.nanoTime();
        for (String key : cast.traffic.keys) {
            KeyHistory history = cast.traffic.history(key);
            List<Node> holders = holders(key);
            Optional<Outage> outage = outageOf(key);
            List<ModelServer> good = holders.stream()
                    .filter(node -> outage.isEmpty() && isGood(node))
                    .map(cast::server)
                    .toList();
            // A forced move that discards the last holders gives their keys up.
            if (history.unavailableInEpoch != 0
                    && history.unavailableInEpoch != document().topology().epoch()) {
                history.cut(now);
            }
            history.unavailableInEpoch =
                    outage.isPresent() ? document().topology().epoch() : 0;
            good.forEach(server -> history.glimpse("at " + server, server.keys.valueOf(key), now, now));
            if (!good.isEmpty()) {
                history.hasDamagedCopy = false;
            } else if (isCache()) {
                outage.ifPresent(cause -> history.mayBeDeleted(cause.since(), now));
            } else {
                history.hasDamagedCopy |= holders.stream().anyMatch(node -> cast.server(node).lostData);
                if (history.hasDamagedCopy
                        && !history.isCut()
                        && outage.filter(cause -> hasSurvived(key, cause)).isEmpty()) {
                    cast.world.report("#", key, "has lost its last copy");
                    history.cut(now);
                }
            }
        }
        nodes().stream().filter(this::isGood).forEach(node -> cast.server(node).lostData = false);
    }

    /** The keys that a holder still has, although they were set with an expiry. */
    List<String> unexpired() {
        return cast.traffic.keys.stream()
                .filter(key -> holders(key).stream()
                        .map(node -> cast.server(node).keys.valueOf(key))
                        .anyMatch(value -> cast.traffic.expiring.stream().anyMatch(value::startsWith)))
                .toList();
    }

    /** The keys that differ between their holders, or are at another server. */
    List<String> misplaced() {
        return cast.traffic.keys.stream().filter(key -> !isPlaced(key)).toList();
    }

    private boolean isPlaced(String key) {
        List<ModelServer> holders = holders(key).stream().map(cast::server).toList();
        String value = holders.get(0).keys.valueOf(key);
        return cast.servers.stream()
                .allMatch(server -> server.keys.valueOf(key).equals(holders.contains(server) ? value : ""));
    }
}
