package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.Fault;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Five servers and two routers on etcd, under one fault after another, while clients keep what was acknowledged. */
@Tag("long")
class ReplicationTrialTest {

    private static final String SETTINGS = ", checks: { period: 200ms, good: 2 }, timeouts: { connect: 1s, reply: 2s }";

    @Test
    void twoReplicasLoseNoAcknowledgedWrite() throws Exception {
        run(RedisServer.version(), 2);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({"usual,3", "bundled,2", "bundled,3", "redis8,2", "redis8,3", "valkey,2", "valkey,3"})
    void onEachServer(String server, int replicas) throws Exception {
        run(
                switch (server) {
                    case "bundled" -> RedisBinary.bundled();
                    case "redis8" -> OtherServers.redis8();
                    case "valkey" -> OtherServers.valkey();
                    default -> RedisServer.version();
                },
                replicas);
    }

    private static void run(RedisBinary binary, int replicas) throws Exception {
        try (Site site = new Site()) {
            try {
                new Trial(site, binary, replicas).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(site.toString(), e);
            }
        }
    }

    private static final class Trial {

        private final Site site;
        private final RedisBinary binary;
        private final int replicas;
        private final Ensemble etcd;
        private final String store;
        private final List<FaultProxy> proxies = new ArrayList<>();
        private final List<Program> routers = new ArrayList<>();
        private final List<Integer> ports = FreePorts.take(2);
        private final TopologySource source;

        Trial(Site site, RedisBinary binary, int replicas) throws Exception {
            this.site = site;
            this.binary = binary;
            this.replicas = replicas;
            etcd = site.own(Ensemble.start("etcd", 1));
            store = etcd.name("/fleet");
            List<Node> nodes = new ArrayList<>();
            for (int port : site.startServers(binary)) {
                proxies.add(site.own(FaultProxy.start(port)));
                nodes.add(Node.of("n" + nodes.size())
                        .withAddress(
                                "redis://127.0.0.1:" + proxies.get(nodes.size()).port()));
            }
            try (Store opened = Stores.open(store)) {
                StoreSource.create(
                        opened,
                        Revision.of(
                                1, Topology.of(SlotsRule.of(PositionHash.NATIVE.withTag(HashTag.BRACES), 16), nodes)),
                        "first",
                        false);
            }
            source = site.own(TopologySource.open(store));
        }

        void run() throws Exception {
            for (int port : ports) {
                routers.add(site.startRouter("router-" + routers.size(), port, store, SETTINGS)
                        .program());
            }
            for (Program router : routers) {
                router.awaitLine("serving");
            }
            Ledger ledger = new Ledger(ports);
            try (ledger) {
                ledger.start();
                ledger.awaitWrites(ports);
                site.startMove(store, "--replicas", "" + replicas, "--patience", "5", "--no-save")
                        .awaitSuccess();
                failNodes(ledger);
                loseStore(ledger);
            }
            ledger.verify(ports.get(0));
            Program.until("equal copies", () -> differences().isEmpty());

            // A router that dies leaves its open writes at their primaries only. An audit copies them.
            try (ledger) {
                ledger.start();
                ledger.awaitWrites(ports);
                kill(0);
                awaitState(0, Member.State.OUT_OF_SYNC);
                restartEmpty(0);
                routers.get(0).kill();
                awaitAllInSync();
                ledger.awaitWrites(ports.subList(1, 2));
            }
            site.startClockwise("audit", "-t", store, "--repair", "--yes").awaitSuccess();
            assertThat(differences()).isEmpty();
            ledger.verify(ports.get(1));
        }

        private void failNodes(Ledger ledger) throws Exception {
            ledger.awaitWrites(ports);
            List<Integer> dead = IntStream.range(1, replicas).boxed().toList();
            dead.forEach(this::kill);
            dead.forEach(node -> awaitState(node, Member.State.OUT_OF_SYNC));
            ledger.awaitWrites(ports);
            for (int node : dead) {
                restartEmpty(node);
            }
            awaitAllInSync();

            site.servers.get(3).signal("STOP");
            awaitState(3, Member.State.OUT_OF_SYNC);
            ledger.awaitWrites(ports);
            site.servers.get(3).signal("CONT");
            awaitAllInSync();

            proxies.get(4).cutOff("router-1");
            awaitState(4, Member.State.OUT_OF_SYNC);
            ledger.awaitWrites(ports);
            assertThat(member(4).state()).isEqualTo(Member.State.OUT_OF_SYNC);
            proxies.get(4).become(Fault.NONE);
            awaitAllInSync();
        }

        /** Writes go on without the store. A node that dies meanwhile is failed over when the store is back. */
        private void loseStore(Ledger ledger) throws Exception {
            ledger.awaitWrites(ports);
            etcd.kill(0);
            ledger.awaitWrites(ports);
            kill(2);
            restartEmpty(2);
            String lost = member(2).incarnation();
            etcd.restart(0);
            Program.until("a new incarnation", () -> !member(2).incarnation().equals(lost));
            awaitAllInSync();
            ledger.awaitWrites(ports);
        }

        private void kill(int node) {
            site.servers.get(node).close();
        }

        private void restartEmpty(int node) throws IOException, InterruptedException {
            site.servers.set(node, site.own(RedisServer.start(binary)));
            proxies.get(node).target(site.servers.get(node).port());
        }

        private Member member(int node) {
            return source.current()
                    .replication()
                    .orElseThrow()
                    .member("n" + node)
                    .orElseThrow();
        }

        private void awaitState(int node, Member.State state) {
            Program.until("n" + node + " " + state, () -> member(node).state() == state);
        }

        private void awaitAllInSync() {
            Program.until(
                    "all nodes in sync",
                    () -> source.current()
                            .replication()
                            .orElseThrow()
                            .notInSync()
                            .isEmpty());
        }

        /** The keys that are not equal at exactly their holders. */
        private List<String> differences() throws IOException {
            Map<String, Map<String, String>> copies = new TreeMap<>();
            for (int node = 0; node < site.servers.size(); node++) {
                try (TestClient talk = site.servers.get(node).connect()) {
                    for (String key : Replies.flat(talk.ask("KEYS *"))) {
                        if (!key.startsWith("clockwise:") && !key.startsWith("brief")) {
                            String value = talk.ask("DUMP " + key)
                                    + talk.ask("TTL " + key).equals(":-1\r\n");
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
}
