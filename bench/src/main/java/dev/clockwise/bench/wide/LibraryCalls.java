package dev.clockwise.bench.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.clockwise.Assignment;
import dev.clockwise.Balance;
import dev.clockwise.HashRing;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Partitions;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import dev.clockwise.bench.wide.LibraryCall.Reference;
import dev.clockwise.internal.hash.SplitMix64;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.load.BoundedRing;
import dev.clockwise.placement.JumpBackRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotsRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The everyday calls of the library. A <em>mixed</em> fleet has two weights, three zones and three copies. */
final class LibraryCalls {

    private static final Hasher64 XXH3 = Hashing.xxh3_64();
    private static final SlotsRule LARGE_TABLE = SlotsRule.ofBits(20);
    private static final Node JOINER = Node.of("joiner").withZone("zone-0");

    private static final Reference HASH4J = peer(ContenderType.JUMP_BACK_ON_BYTES, peer -> peer::owner);

    private static final Reference DRAW_PER_NODE = new Reference("one draw per node", nodes -> {
        long[] seeds = new SplittableRandom(1).longs(nodes).toArray();
        return key -> drawAll(XXH3.hashBytesToLong(key.getBytes(UTF_8)), seeds) > 0;
    });

    private LibraryCalls() {}

    static List<LibraryCall> all() {
        List<LibraryCall> calls = new ArrayList<>();
        addLookups(calls);
        addLists(calls, "slots", nodes -> equal(SlotsRule.NATIVE, nodes));
        addLists(calls, "mixed slots", nodes -> mixed(SlotsRule.NATIVE, nodes));
        addLists(calls, "ring", nodes -> equal(RingRule.NATIVE, nodes));
        addLists(calls, "mixed ring", nodes -> mixed(RingRule.NATIVE, nodes));
        addLists(calls, "mixed rendezvous", nodes -> mixed(RendezvousRule.NATIVE, nodes));
        addBuilds(calls);
        addChanges(calls, "mixed 2^20 slots", nodes -> mixed(LARGE_TABLE, nodes));
        addChanges(calls, "mixed ring", nodes -> mixed(RingRule.NATIVE, nodes));
        addAssignments(calls);
        return calls;
    }

    private static void addLookups(List<LibraryCall> calls) {
        for (PlacementRule rule : List.of(SlotsRule.NATIVE, RingRule.NATIVE, JumpBackRule.NATIVE)) {
            calls.add(call("`locate(key)`, " + rule.type(), 100, locate(nodes -> equal(rule, nodes)), HASH4J));
        }
        calls.add(call(
                "`locate(key)`, rendezvous", 10, locate(nodes -> equal(RendezvousRule.NATIVE, nodes)), DRAW_PER_NODE));
        calls.add(call(
                "`locate(key)`, mixed rendezvous",
                10,
                locate(nodes -> mixed(RendezvousRule.NATIVE, nodes)),
                DRAW_PER_NODE));
        calls.add(call("`locate(key)`, 2^20 slots", 100, locate(nodes -> equal(LARGE_TABLE, nodes)), HASH4J));
        IntFunction<Topology> slots = nodes -> equal(SlotsRule.NATIVE, nodes);
        for (ContenderType type : List.of(ContenderType.JUMP_BACK_ON_CHARS, ContenderType.GUAVA, ContenderType.JEDIS)) {
            calls.add(call(
                    "`locate(key)`, slots, beside " + type.title(),
                    100,
                    locate(slots),
                    peer(type, peer -> peer::owner)));
        }
        Reference lookup = new Reference("`locate(key)`", locate(slots));
        calls.add(call(
                "`locate(long)`, slots",
                100,
                onRing(slots, ring -> key -> ring.locate((long) key.hashCode())),
                peer(ContenderType.JUMP_BACK, peer -> key -> peer.owner((long) key.hashCode()))));
        calls.add(call(
                "`locate(UUID)`, slots",
                100,
                onRing(slots, ring -> key -> ring.locate(new UUID(key.hashCode(), 1))),
                peer(ContenderType.JUMP_BACK, peer -> key -> peer.owner(new UUID(key.hashCode(), 1)))));
        calls.add(call("`Placement.owner`, slots", 100, onRing(slots, ring -> ring.placement()::owner), lookup));
        calls.add(call(
                "`locateFirst`, slots",
                100,
                onRing(slots, ring -> key -> ring.locateFirst(key, id -> !id.endsWith("00"))),
                lookup));
        calls.add(call(
                "`RingChange.moves`, slots",
                100,
                onRing(slots, ring -> ring.previewPut(JOINER, JOINER.id())::moves),
                lookup));
        calls.add(call(
                "`BoundedRing.acquire` and `close`, slots", 100, onRing(slots, LibraryCalls::acquireAndClose), lookup));
    }

    private static Function<String, ?> acquireAndClose(HashRing<String> ring) {
        BoundedRing<String> balancer = BoundedRing.of(ring, 1.25, 10);
        return key -> {
            try (BoundedRing.Lease<String> lease = balancer.acquire(key)) {
                return lease.value();
            }
        };
    }

    private static void addLists(List<LibraryCall> calls, String fleet, IntFunction<Topology> topology) {
        Reference lookup = new Reference("`locate(key)`", locate(topology));
        calls.add(call(
                "`locate(key, 3)`, " + fleet, 100, onRing(topology, ring -> key -> ring.locate(key, 3)), lookup));
    }

    private static void addBuilds(List<LibraryCall> calls) {
        calls.add(call(
                "build, slots", 10, build(nodes -> equal(SlotsRule.NATIVE, nodes)), drawPerSlot(SlotsRule.NATIVE)));
        calls.add(call(
                "build, mixed 2^20 slots", 100, build(nodes -> mixed(LARGE_TABLE, nodes)), drawPerSlot(LARGE_TABLE)));
        Reference sort = new Reference(
                "sorting its points",
                nodes -> key ->
                        new SplittableRandom(1).longs(160L * nodes).sorted().toArray());
        calls.add(call("build, ring", 100, build(nodes -> equal(RingRule.NATIVE, nodes)), sort));
    }

    private static void addChanges(List<LibraryCall> calls, String fleet, IntFunction<Topology> topology) {
        Reference build = new Reference("a build", build(topology));
        calls.add(call(
                "`put` and `remove`, " + fleet,
                100,
                onRing(topology, ring -> key -> {
                    ring.put(JOINER, JOINER.id());
                    return Objects.requireNonNull(ring.remove(JOINER.id()));
                }),
                build));
        calls.add(call(
                "`Balance.of`, " + fleet, 100, onRing(topology, ring -> key -> Balance.of(ring.placement())), build));
        calls.add(call("`plus` and `Movement.of`, " + fleet, 100, onRing(topology, ring -> key -> join(ring)), build));
        calls.add(call(
                "the same and `copies(3)`, " + fleet,
                100,
                onRing(topology, ring -> key -> join(ring).copies(3)),
                build));
    }

    private static Movement join(HashRing<String> ring) {
        return Movement.of(ring.placement(), ring.placement().plus(JOINER));
    }

    /** There are ten partitions or items for each worker. */
    private static void addAssignments(List<LibraryCall> calls) {
        Reference draws = new Reference("one draw per partition and worker", workers -> drawAll(10 * workers, workers));
        calls.add(new LibraryCall(
                "`Partitions.assign`",
                "workers",
                100,
                workers -> key -> Partitions.assign(10 * workers, ids(workers)),
                draws));
        calls.add(new LibraryCall(
                "`Partitions.rebalance`",
                "workers",
                100,
                workers -> {
                    Partitions previous = Partitions.assign(10 * workers, ids(workers));
                    return key -> previous.rebalance(ids(workers + 1));
                },
                draws));

        calls.add(new LibraryCall(
                "`Assignment.assign`",
                "workers",
                100,
                workers -> key -> Assignment.assign(ids(10 * workers), ids(workers)),
                draws));
    }

    private static LibraryCall call(
            String name, int nodes, IntFunction<Function<String, ?>> ours, Reference reference) {
        return new LibraryCall(name, "nodes", nodes, ours, reference);
    }

    private static IntFunction<Function<String, ?>> onRing(
            IntFunction<Topology> topology, Function<HashRing<String>, Function<String, ?>> call) {
        return nodes -> call.apply(HashRing.of(topology.apply(nodes), Node::id));
    }

    private static Reference peer(ContenderType type, Function<Contender, Function<String, ?>> call) {
        return new Reference(type.title(), nodes -> call.apply(type.create(nodes)));
    }

    private static IntFunction<Function<String, ?>> locate(IntFunction<Topology> topology) {
        return onRing(topology, ring -> ring::locate);
    }

    private static IntFunction<Function<String, ?>> build(IntFunction<Topology> topologyOf) {
        return nodes -> {
            Topology topology = topologyOf.apply(nodes);
            return key -> Placement.of(topology);
        };
    }

    private static Reference drawPerSlot(SlotsRule rule) {
        return new Reference("one draw per slot and node", nodes -> drawAll(1 << rule.bits(), nodes));
    }

    private static Function<String, ?> drawAll(int inputs, int nodes) {
        long[] seeds = new SplittableRandom(1).longs(nodes).toArray();
        return key -> IntStream.range(0, inputs)
                .mapToLong(input -> drawAll(input, seeds))
                .sum();
    }

    /** Computes each node's draw, without comparing them. */
    private static long drawAll(long input, long[] seeds) {
        long combined = 0;
        for (long seed : seeds) {
            combined ^= SplitMix64.first(input ^ seed);
        }
        return combined;
    }

    private static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(i -> "node-" + i).toList();
    }

    private static Topology equal(PlacementRule rule, int nodes) {
        Topology topology = Topology.of(rule, ids(nodes).stream().map(Node::of).toList());
        return rule instanceof JumpBackRule ? Listing.numbered(topology) : topology;
    }

    private static Topology mixed(PlacementRule rule, int nodes) {
        List<Node> members = IntStream.range(0, nodes)
                .mapToObj(i -> Node.of("node-" + i).withWeight(1 + i % 2).withZone("zone-" + i % 3))
                .toList();
        return Topology.of(rule, members).withReplicas(3);
    }
}
