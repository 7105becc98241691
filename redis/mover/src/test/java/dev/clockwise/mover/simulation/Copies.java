package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.topology.document.Member;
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

    boolean areAllGood() {
        return section().isEmpty() || nodes().stream().allMatch(this::isGood);
    }

    /** Whether one more node may fail while each key keeps a good copy. */
    boolean tolerateAnother() {
        return section().filter(section -> bad() < section.tolerated()).isPresent();
    }

    /** Whether a server has lost its incarnation, and routers may not fail it over. */
    boolean needOperator() {
        return section()
                .filter(section -> {
                    long lost = bad() - section.notInSync().size();
                    long good = nodes().size() - bad();
                    return lost > 0 && (bad() > section.tolerated() || good < lost);
                })
                .isPresent();
    }

    private long bad() {
        return nodes().stream().filter(node -> !isGood(node)).count();
    }

    /** Each good copy must have all acknowledged writes now. The promise ends for a key whose last good copy is lost. */
    void look() {
        long now = cast.world.nanoTime();
        nodes().stream().filter(this::isGood).forEach(node -> cast.server(node).lostData = false);
        for (String key : cast.traffic.keys) {
            KeyHistory history = cast.traffic.history(key);
            List<Node> holders = holders(key);
            List<ModelServer> good =
                    holders.stream().filter(this::isGood).map(cast::server).toList();
            good.forEach(server -> history.glimpse("at " + server, server.keys.valueOf(key), now, now));
            if (good.isEmpty() && !history.isCut() && holders.stream().anyMatch(node -> cast.server(node).lostData)) {
                cast.world.report("#", key, "has lost its last copy");
                history.cut(now);
            }
        }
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
