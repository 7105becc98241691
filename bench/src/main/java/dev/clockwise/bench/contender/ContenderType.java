package dev.clockwise.bench.contender;

import java.util.function.IntFunction;

/** The benchmarked implementations. Each library's classes are loaded only when it is used. */
@SuppressWarnings("ImmutableEnumChecker") // the factories are stateless
public enum ContenderType {
    RING("Clockwise ring", ClockwiseContender::ring),
    SLOTS("Clockwise slots", ClockwiseContender::slots),
    CLOCKWISE_JUMP_BACK("Clockwise jumpback", ClockwiseContender::jumpBack),
    HASH_RING("Clockwise ring, `HashRing`", nodes -> new HashRingContender(ClockwiseContender.ring(nodes))),
    HASH_RING_SLOTS("Clockwise slots, `HashRing`", nodes -> new HashRingContender(ClockwiseContender.slots(nodes))),
    HASH_RING_JUMP_BACK(
            "Clockwise jumpback, `HashRing`", nodes -> new HashRingContender(ClockwiseContender.jumpBack(nodes))),
    SPYMEMCACHED("spymemcached ketama", SpymemcachedContender::new),
    XMEMCACHED("xmemcached ketama", XmemcachedContender::new),
    JEDIS("Jedis 3 sharded", JedisContender::new),
    FOLSOM("folsom", FolsomContender::new),
    GRPC("gRPC ring_hash", GrpcContender::new),
    TREE_MAP("`TreeMap` ring", TreeMapRing::new),
    SORTED_ARRAY("sorted `long[]`, binary search", SortedArrayRing::new),
    JUMP_BACK("hash4j JumpBack", BucketContender.JumpBack::new),
    JUMP_BACK_ON_BYTES("hash4j JumpBack, `getBytes`", BucketContender.JumpBackOnBytes::new),
    JUMP_BACK_ON_CHARS("hash4j JumpBack, `hashCharsToLong`", BucketContender.JumpBackOnChars::new),
    JUMP_BACK_ANCHOR("hash4j JumpBackAnchor", JumpBackAnchor::new),
    JUMP_BACK_ANCHOR_ON_BYTES("hash4j JumpBackAnchor, `getBytes`", JumpBackAnchor.OnBytes::new),
    GUAVA("Guava `consistentHash`", BucketContender.Guava::new),
    RENDEZVOUS("naive rendezvous", Rendezvous::new);

    private final String title;
    private final IntFunction<Contender> factory;

    ContenderType(String title, IntFunction<Contender> factory) {
        this.title = title;
        this.factory = factory;
    }

    /** Returns the display name, in Markdown. */
    public String title() {
        return title;
    }

    /** Creates an instance with the given number of nodes. */
    public Contender create(int nodes) {
        return factory.apply(nodes);
    }
}
