package dev.clockwise.bench.contender;

import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Naive rendezvous hashing: scores every node against the key and picks the highest score. */
final class Rendezvous extends HashBasedContender {

    private final Members<Node> members;
    private final Node[] nodes;
    private final long[] seeds;

    Rendezvous(int nodes) {
        this(Members.of(nodes, Ids::node));
    }

    private Rendezvous(Members<Node> members) {
        this(members, members.nodes());
    }

    private Rendezvous(Members<Node> members, List<Node> list) {
        this.members = members;
        this.nodes = list.toArray(new Node[0]);
        this.seeds = new long[nodes.length];
        for (int i = 0; i < seeds.length; i++) {
            byte[] id = nodes[i].id().getBytes(StandardCharsets.UTF_8);
            seeds[i] = HashFunction.XXH3_64.number(id, 0, id.length);
        }
    }

    @Override
    public Object ownerOfHash(long hash) {
        long bestScore = Long.MIN_VALUE;
        int owner = 0;
        for (int i = 0; i < seeds.length; i++) {
            long score = mix(hash ^ seeds[i]);
            if (score > bestScore) {
                bestScore = score;
                owner = i;
            }
        }
        return nodes[owner];
    }

    /** The SplitMix64 finalizer. */
    private static long mix(long value) {
        long first = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        long second = (first ^ (first >>> 27)) * 0x94d049bb133111ebL;
        return second ^ (second >>> 31);
    }

    @Override
    public Contender rebuild() {
        return new Rendezvous(members);
    }

    @Override
    public Contender addNode() {
        return new Rendezvous(members, members.afterJoin());
    }

    @Override
    public Contender removeNode() {
        return new Rendezvous(members, members.afterLeave());
    }

    @Override
    public Object structure() {
        return seeds;
    }
}
