package dev.clockwise.cli.trial;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The servers of a replication trial: Redis servers behind fault proxies, and their topology in etcd. */
final class ReplicatedServers {

    /** Router settings that detect failures quickly. */
    static final String ROUTER_SETTINGS = ", checks: { period: 200ms, good: 2 }, timeouts: { connect: 1s, reply: 2s }";

    final String store;
    private final List<FaultProxy> proxies = new ArrayList<>();

    private final Site site;
    private final RedisBinary binary;
    private final TopologySource source;

    ReplicatedServers(Site site, RedisBinary binary) throws Exception {
        this(site, binary, 5, 0);
    }

    /** The nodes lie in the zones in turn, or have no zone if {@code zones} is 0. */
    ReplicatedServers(Site site, RedisBinary binary, int count, int zones) throws Exception {
        this.site = site;
        this.binary = binary;
        store = site.own(Ensemble.start("etcd", 1)).storeUri("/fleet");
        List<Node> nodes = new ArrayList<>();
        for (int port : site.startServers(count, binary)) {
            proxies.add(site.own(FaultProxy.start(port)));
            nodes.add(Node.of("n" + nodes.size())
                    .withZone(zones == 0 ? null : "zone" + nodes.size() % zones)
                    .withAddress(
                            "redis://127.0.0.1:" + proxies.get(nodes.size()).port()));
        }
        try (Store opened = Stores.open(store)) {
            StoreSource.create(
                    opened,
                    Revision.of(1, Topology.of(SlotsRule.of(PositionHash.NATIVE.withTag(HashTag.BRACES), 16), nodes)),
                    "first",
                    false);
        }
        source = site.own(TopologySource.open(store));
    }

    void kill(int node) {
        site.servers.get(node).close();
    }

    void restartEmpty(int node) throws IOException, InterruptedException {
        site.servers.set(node, site.own(RedisServer.start(binary)));
        proxies.get(node).setTarget(site.servers.get(node).port());
    }

    Member member(int node) {
        return source.current().replication().orElseThrow().member("n" + node).orElseThrow();
    }

    void awaitState(int node, Member.State state) {
        Program.until("n" + node + " " + state, () -> member(node).state() == state);
    }

    void awaitAllInSync() {
        Program.until(
                "all nodes in sync",
                () -> source.current().replication().orElseThrow().notInSync().isEmpty());
    }

    /** The keys that are not equal at exactly their holders. */
    List<String> differences() throws IOException {
        Map<String, Map<String, String>> copies = new TreeMap<>();
        for (int node = 0; node < site.servers.size(); node++) {
            try (TestClient talk = site.servers.get(node).connect()) {
                for (String key : Replies.flat(talk.call("KEYS *"))) {
                    if (!key.startsWith("clockwise:") && !key.startsWith("brief")) {
                        String value = talk.call("DUMP " + key)
                                + talk.call("TTL " + key).equals(":-1\r\n");
                        copies.computeIfAbsent(key, none -> new TreeMap<>()).put("n" + node, value);
                    }
                }
            }
        }
        Placement placement = Placement.of(source.current().topology());
        return copies.entrySet().stream()
                .filter(key -> new HashSet<>(key.getValue().values()).size() > 1
                        || !key.getValue()
                                .keySet()
                                .equals(placement.owners(key.getKey()).stream()
                                        .map(Node::id)
                                        .collect(Collectors.toSet())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
