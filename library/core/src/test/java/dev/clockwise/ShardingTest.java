package dev.clockwise;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardingTest {
    private static final Topology ALL = Topology.of(
            SlotsRule.of(
                    PositionHash.NATIVE.withTag(HashTag.BRACES).withTagPrefixes(List.of("bull:", "sess:vip:")), 10),
            Node.of("a").withZone("x"),
            Node.of("b").withZone("y"),
            Node.of("c").withZone("y"));
    private static final Topology SOME = ALL.withSharding(Sharding.of(List.of("sess:"), "b"));

    @Test
    void onlyListedPrefixesFollowTheRuleWhileNodesAreAdded() {
        Placement all = Placement.of(ALL);
        Placement some = Placement.of(SOME).withLists(2);
        for (int i = 0; i < 20; i++) {
            all = all.plus("n" + i);
            some = some.plus("n" + i);
            for (String key : List.of("sess:" + i, "sess:{t}" + i, "sess:", "bull:" + i, "sess:vip:" + i)) {
                assertThat(some.owners(key, 2)).isEqualTo(all.owners(key, 2));
                assertThat(some.owner(key)).isEqualTo(all.owner(key));
            }
            for (String key : List.of("", "sess", "queue:" + i, "{sess:" + i + "}", "\0sess:" + i)) {
                assertThat(some.owner(key).id()).isEqualTo("b");
                assertThat(HashRing.of(some.topology(), Node::id).locate(key)).isEqualTo("b");
                assertThat(InternalPlacement.of(some).affinity(key.getBytes(UTF_8)))
                        .isEmpty();
            }
        }
        assertThat(Balance.of(some).nodes()).isEqualTo(Balance.of(all).nodes());
    }

    @Test
    void keysFollowTheirTagsOnlyWithTheOption() {
        Sharding sharding = Sharding.of(List.of("cart:", "lock:"), "b").withFollowTags(true);
        Placement following = Placement.of(ALL.withSharding(sharding));
        Placement plain = Placement.of(ALL.withSharding(sharding.withFollowTags(false)));

        for (int i = 0; i < 50; i++) {
            assertThat(following.owners("channel:{cart:" + i + "}", 2)).isEqualTo(following.owners("cart:" + i, 2));
            assertThat(following.owner("bull:{cart:" + i + "}")).isEqualTo(following.owner("bull:"));
            assertThat(plain.owner("channel:{cart:" + i + "}").id()).isEqualTo("b");
            for (String unsharded :
                    List.of("x:{" + i + "}{cart:1}", "x:{cart}:" + i, "x:{cart:" + i, "x:{}cart:" + i)) {
                assertThat(InternalPlacement.of(following).affinity(unsharded.getBytes(UTF_8)))
                        .isEmpty();
            }
        }
        assertThat(InternalPlacement.of(following).shardPrefixesOf("lock:{cart:7}".getBytes(UTF_8)))
                .hasToString("[cart:, lock:]");
        assertThat(InternalPlacement.of(plain).shardPrefixesOf("lock:{cart:7}".getBytes(UTF_8)))
                .hasToString("[lock:]");
        assertThat(List.of("x:{", "x:{cart:7}:", "x:{user", "x:"))
                .map(InternalPlacement.of(following)::mayShard)
                .containsExactly(true, true, false, false);
        assertThat(InternalPlacement.of(following).shardPrefixesUnder("lock:{ca".getBytes(UTF_8)))
                .hasToString("[cart:, lock:]");
        assertThat(InternalPlacement.of(plain).shardPrefixesUnder("lock:{ca".getBytes(UTF_8)))
                .hasToString("[lock:]");
        assertThat(InternalPlacement.of(following).shardPrefixesUnder("x:".getBytes(UTF_8)))
                .isEmpty();
        assertThat(InternalPlacement.of(Placement.of(ALL)).shardPrefixesUnder(new byte[0]))
                .isEmpty();
    }

    @Test
    void prefixesMayBeAnyBytes() {
        ShardPrefix serialized = ShardPrefix.parseHex("ACED0005");
        Sharding sharding = Sharding.of(List.of(), "b")
                .withPrefixes(List.of(
                        serialized, ShardPrefix.of("用户:"), ShardPrefix.of("My App:"), ShardPrefix.parseHex("612a")));
        Placement placement = Placement.of(ALL.withSharding(sharding));

        for (byte[] key :
                List.of(HexFormat.of().parseHex("aced000574"), "用户:7".getBytes(UTF_8), "My App:7".getBytes(UTF_8))) {
            assertThat(InternalPlacement.of(placement).affinity(key)).isEqualTo(key);
        }
        assertThat(InternalPlacement.of(placement).affinity("用:7".getBytes(UTF_8)))
                .isEmpty();
        assertThat(InternalPlacement.of(placement).mayShard("用")).isTrue();
        assertThat(sharding.prefixes()).containsExactly("My App:", "用户:");
        assertThat(sharding.allPrefixes()).hasToString("[My App:, { hex: 612a }, { hex: aced0005 }, 用户:]");
        assertThat(ShardPrefix.parseHex("613a")).isEqualTo(ShardPrefix.of("a:"));
        for (String text : List.of("", "a*", "a\n", "\ufffd", "\ud800", "用".repeat(43))) {
            assertThatIllegalArgumentException().isThrownBy(() -> ShardPrefix.of(text));
        }
    }

    @Test
    void anEmptyListShardsNothing() {
        Placement none = Placement.of(ALL).changedTo(ALL.withSharding(Sharding.of(List.of(), "c")));
        assertThat(IntStream.range(0, 100).mapToObj(i -> none.owner("sess:" + i).id()))
                .containsOnly("c");
        assertThat(InternalPlacement.of(none.changedTo(ALL)).unshardedOwners(1)).isEmpty();
    }

    @Test
    void unshardedReplicasFollowTheIdOrderAcrossZones() {
        Placement placement = Placement.of(SOME);
        Node[] written = new Node[3];
        assertThat(placement.advanced().owners("queue", written)).isEqualTo(3);
        assertThat(placement.owners("queue", 5))
                .containsExactly(written)
                .map(Node::id)
                .containsExactly("b", "a", "c");
        assertThat(placement.advanced().explain("queue", 3).owners()).containsExactly(written);
        assertThat(placement.minus("b").owner("queue").id()).isEqualTo("c");
        assertThat(placement.minus("a").minus("b").minus("c").owner("queue")).isEqualTo(Node.NONE);
    }

    /** The expected value is computed from specs/formats/fingerprint-v1.md. */
    @Test
    void theFingerprintMatchesItsSpecification() {
        Topology topology = Topology.of(new RendezvousRule(PositionHash.NATIVE), Node.of("a"))
                .withSharding(Sharding.of(List.of("y", "x"), "a"));
        assertThat(topology.placementFingerprint()).hasToString("59de69dc6fcb33f412abc3231632a501");
    }

    @Test
    void theFingerprintCoversThePrefixesAndTheNodeButNotTheirOrder() {
        assertThat(List.of(
                        ALL,
                        SOME,
                        ALL.withSharding(Sharding.of(List.of(), "b")),
                        ALL.withSharding(Sharding.of(List.of("sess:"), "b").withFollowTags(true)),
                        ALL.withSharding(Sharding.of(List.of("aced"), "b")),
                        ALL.withSharding(
                                Sharding.of(List.of(), "b").withPrefixes(List.of(ShardPrefix.parseHex("aced")))),
                        ALL.withSharding(Sharding.of(List.of("sess:"), "a"))))
                .map(Topology::placementFingerprint)
                .doesNotHaveDuplicates();
        assertThat(ALL.withSharding(Sharding.of(List.of("y", "x", "y"), "a")).placementFingerprint())
                .isEqualTo(ALL.withSharding(Sharding.of(List.of("x", "y"), "a")).placementFingerprint());
    }
}
