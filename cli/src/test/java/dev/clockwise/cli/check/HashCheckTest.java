package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.PlacementRule;
import dev.clockwise.Space;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.hash.DigestCut;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.placement.SlotsRule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HashCheckTest {

    private static final HashCheck CHECK = new HashCheck();

    private static RingRule ring(int bytes, int points) {
        return RingRule.of(PositionHash.of(HashFunction.MD5, DigestCut.first(bytes), Space.bits(8 * bytes)))
                .withLabel("{id}-{i}")
                .withPoints(points);
    }

    @Test
    void reportsExpectedPointCollisions() {
        CheckFinding finding =
                Inputs.of(ring(2, 160), Inputs.ids("n", 4)).findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NARROW_HASH);
        // 4 nodes have 640 points, and each pair of points collides with probability 1 / 2^16.
        assertThat(finding.value()).isEqualTo(640.0 * 639 / 2 / 65536);
        assertThat(finding.description())
                .isEqualTo("640 points in a range of 2^16 hash values (md5, 2 bytes, space 2^16): 3.120 collisions"
                        + " are expected");
        assertThat(Inputs.of(ring(4, 160), Inputs.ids("n", 4)).names(CHECK)).isEmpty();
        // 1,000 nodes of 160 points in 32 bits collide about three times.
        assertThat(Inputs.of(ring(4, 160), Inputs.ids("n", 1000))
                        .findings(CHECK)
                        .get(0)
                        .value())
                .isCloseTo(2.98, within(0.01));
    }

    @Test
    void fewValuesMakeSharesCoarse() {
        ModuloRule modulo100 = new ModuloRule(PositionHash.of(HashFunction.XXH3_64, Space.modulus(100)));
        CheckFinding finding =
                Inputs.of(modulo100, "a", "b", "c").findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NARROW_HASH);
        assertThat(finding.value()).isEqualTo(33);
        assertThat(finding.description()).startsWith("the smallest node gets only 33 of 100 hash values");
        ModuloRule modulo10000 = new ModuloRule(PositionHash.of(HashFunction.XXH3_64, Space.modulus(10_000)));
        assertThat(Inputs.of(modulo10000, "a", "b", "c").names(CHECK)).isEmpty();
        assertThat(Inputs.of(modulo10000, "a", "b", "c=0.001").names(CHECK)).containsExactly(FindingName.NARROW_HASH);
    }

    @Test
    void randomAssignmentNeedsMoreHashValues() {
        RendezvousRule crc = new RendezvousRule(PositionHash.of(HashFunction.CRC16, Space.bits(14)));
        CheckFinding finding =
                Inputs.of(crc, "a", "b", "c", "d").findings(CHECK).get(0);
        assertThat(finding.value()).isEqualTo(4096);
        assertThat(finding.description()).startsWith("the smallest node gets only 4,096 of 16384 hash values");
        assertThat(Inputs.of(crc, "a").names(CHECK)).isEmpty();
    }

    @Test
    void reportsHashThatCoversOnlyPartOfTheRing() {
        PlacementRule crc = Dialects.named("twemproxy-ketama").orElseThrow().rule(Map.of("hash", "crc32"));
        CheckFinding finding = Inputs.of(crc, "a", "b", "c").findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NARROW_HASH);
        assertThat(finding.remedy()).startsWith("use a key hash that is as wide as the ring, in every client");
    }

    /** The number of hash values may be limited by the digest, the space, the hash function or the slot count. */
    @Test
    void remedyNamesTheLimitingSetting() {
        assertThat(narrowHashRemedy(SlotTableRule.ofSlots(4), 8))
                .isEqualTo("use fewer nodes, or a placement with more slots; all keys move once");
        assertThat(narrowHashRemedy(SlotTableRule.REDIS_CLUSTER, 200))
                .startsWith("use fewer nodes, or a placement with more slots");
        assertThat(narrowHashRemedy(new ModuloRule(PositionHash.of(HashFunction.XXH3_64, Space.modulus(100))), 3))
                .isEqualTo("use space: 2^64, or fewer nodes; all keys move once");
        assertThat(narrowHashRemedy(new RendezvousRule(PositionHash.of(HashFunction.CRC16, Space.bits(14))), 3))
                .isEqualTo("use hash: xxh3_64 with space: 2^64, or fewer nodes; all keys move" + " once");
        assertThat(narrowHashRemedy(ring(2, 160), 4))
                .isEqualTo("use hash: xxh3_64 with space: 2^64, or fewer points; all keys move once");
    }

    private static String narrowHashRemedy(PlacementRule rule, int nodes) {
        CheckFinding finding =
                Inputs.of(rule, Inputs.ids("n", nodes)).findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NARROW_HASH);
        return finding.remedy();
    }

    @Test
    void wideHashesAreFine() {
        for (HashFunction function : List.of(HashFunction.XXH3_64, HashFunction.MD5, HashFunction.MURMUR3_128)) {
            for (int nodes = 2; nodes < 30; nodes += 5) {
                PositionHash hash = PositionHash.of(function, DigestCut.first(8), Space.BITS_64);
                for (PlacementRule rule :
                        List.of(new RendezvousRule(hash), SlotsRule.of(hash, 12), new ModuloRule(hash))) {
                    assertThat(Inputs.of(rule, Inputs.ids("n", nodes)).names(CHECK))
                            .as(rule + " " + nodes)
                            .isEmpty();
                }
            }
        }
        assertThat(Inputs.of(RingRule.NATIVE, Inputs.ids("n", 300)).names(CHECK))
                .isEmpty();
    }

    @Test
    void remedyForWideHashIsToRaiseWeight() {
        CheckFinding finding = Inputs.of(RendezvousRule.NATIVE, "a=0.000000001", "b=1000000000")
                .findings(CHECK)
                .get(0);
        assertThat(finding.remedy()).isEqualTo("raise the smallest weight, or drain its node with weight 0");
    }
}
