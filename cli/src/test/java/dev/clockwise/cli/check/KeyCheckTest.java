package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.placement.SlotsRule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyCheckTest {

    private static final KeyCheck CHECK = new KeyCheck();

    private static List<String> keys(int count) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add("user:" + i);
        }
        return keys;
    }

    private static List<String> keys(int count, String hotKey, int times) {
        List<String> keys = keys(count);
        keys.addAll(Collections.nCopies(times, hotKey));
        return keys;
    }

    @Test
    void missingKeysFindingExplainsHowToMeasure() {
        CheckFinding finding =
                Inputs.of(RingRule.NATIVE, "a", "b").findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NO_HOT_KEY_STRATEGY);
        assertThat(finding.value()).isNull();
        assertThat(finding.remedy()).startsWith("run clockwise check -t t.yaml --keys FILE");
    }

    @Test
    void aHotKeyIsWeighedAgainstItsNode() {
        // 1,000 of 10,000 accesses: 10 %, where a node of four should take 25 %
        Inputs inputs = Inputs.of(SlotsRule.NATIVE, "a", "b", "c", "d").accesses(keys(9000, "hot", 1000));
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.HOT_KEY);
        assertThat(finding.value()).isCloseTo(0.4, within(1e-12));
        String owner = inputs.input().placement().owner("hot").id();
        assertThat(finding.description())
                .isEqualTo("one key takes 10.0 % of accesses, 0.400 times the target load of its node \"" + owner
                        + "\" (25.0 %)");
        assertThat(inputs.wanted("1.5").names(CHECK)).isEmpty();
        assertThat(Inputs.of(SlotsRule.NATIVE, "a", "b", "c", "d")
                        .accesses(keys(9500, "cool", 500))
                        .names(CHECK))
                .isEmpty();
    }

    @Test
    void replicaReadsAreNotSuggestedForOneCopy() {
        Inputs oneCopyInputs = Inputs.of(SlotsRule.NATIVE, "a", "b").accesses(keys(90, "hot", 100));
        assertThat(oneCopyInputs.findings(CHECK).get(0).remedy())
                .isEqualTo("cache the key in a client-side near cache, or split it into several keys;"
                        + " weights and points do not help");
        Inputs twoCopyInputs = Inputs.of(SlotsRule.NATIVE, "a", "b").replicas(2).accesses(keys(90, "hot", 100));
        assertThat(twoCopyInputs.findings(CHECK).get(0).remedy()).contains(", read it from all replicas, or split it");
    }

    /** Each primary owns one of three tags. The load is balanced, but no tag can be split across nodes. */
    @Test
    void hotHashTagIsReportedAsHotKey() {
        List<String> accesses = new ArrayList<>();
        for (int i = 0; i < 30_000; i++) {
            accesses.add("{t" + i % 3 + "}:" + i);
        }
        List<Node> masters =
                List.of(master("redis-1", 0, 5461), master("redis-2", 5461, 10_923), master("redis-3", 10_923, 16_384));
        Inputs inputs = Inputs.of(Placement.of(Topology.of(SlotTableRule.REDIS_CLUSTER, masters)))
                .accesses(accesses);
        List<CheckFinding> findings = inputs.findings(CHECK);
        assertThat(findings).extracting(CheckFinding::name).containsExactly(FindingName.HOT_KEY);
        assertThat(findings.get(0).value()).isCloseTo(1, within(0.001));
        assertThat(findings.get(0).description())
                .startsWith("the keys of one hash tag take 33.3 % of accesses, 1.000 times the target load of their"
                        + " node \"redis-");
        assertThat(findings.get(0).remedy()).contains("or split them across several hash tags");
        AccessLogReport report = Objects.requireNonNull(inputs.input().accessLog());
        assertThat(report.distinctKeys()).isCloseTo(30_000, within(500L));
        assertThat(report.distinctParts()).isEqualTo(3);
        assertThat(report.randomSkewBound()).isCloseTo(3, within(0.001));
        assertThat(report.verdict()).startsWith("keys: one hash tag alone takes 1.000 times its node's target load. ");
    }

    private static Node master(String id, int from, int to) {
        return Node.of(id)
                .withPoints(IntStream.range(from, to).mapToObj(Position::of).toList());
    }

    /** The finding blames a key rather than a tag if the key is untagged or gets all accesses to its tag. */
    @Test
    void singleHotKeyIsDetectedWithHashTags() {
        RingRule taggedRing = RingRule.NATIVE.withTag(HashTag.BRACES);
        for (String hotKey : List.of("hot", "{hot}:1")) {
            CheckFinding finding = Inputs.of(taggedRing, "a", "b")
                    .accesses(keys(90, hotKey, 100))
                    .findings(CHECK)
                    .get(0);
            // 100 of 190 accesses.
            assertThat(finding.description()).startsWith("one key takes 52.6 % of accesses");
        }
    }

    /** With six nodes, the only key carries six times its node's target load. */
    @Test
    void singleKeyIsReportedAsCauseOfSkew() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a", "b", "c", "d", "e", "f").accesses(List.of("only"));
        AccessLogReport report = Objects.requireNonNull(inputs.input().accessLog());
        assertThat(report.verdict())
                .isEqualTo("keys: one key alone takes 6.000 times its node's target load. Accesses have max/mean"
                        + " 6.000; the placement alone explains 1.098, chance alone up to 6.000, and both together"
                        + " up to 6.000");
        assertThat(inputs.findings(CHECK).get(1).description())
                .isEqualTo("max/mean is 6.000 for the accesses, but only 1.098 for the node shares");
    }

    @Test
    void skewOfKeysIsFoundWhereTheSharesAreEven() {
        List<String> accesses = keys(5000);
        for (int hotIndex = 0; hotIndex < 60; hotIndex++) {
            accesses.addAll(Collections.nCopies(100, "hot-" + hotIndex));
        }
        Inputs inputs = Inputs.of(SlotsRule.NATIVE, Inputs.ids("n", 10)).accesses(accesses);
        List<CheckFinding> findings = inputs.findings(CHECK);
        assertThat(findings).extracting(CheckFinding::name).containsExactly(FindingName.SKEWED_KEYS);
        AccessLogReport report = Objects.requireNonNull(inputs.input().accessLog());
        assertThat(findings.get(0).value())
                .isEqualTo(report.accessBalance().maxOverMean().toDouble());
        assertThat(report.cause()).isEqualTo(AccessLogReport.Cause.KEYS);
        assertThat(findings.get(0).remedy()).startsWith("split the most accessed keys");
    }

    @Test
    void skewOfFewKeysIsAttributedToChance() {
        List<String> accesses = new ArrayList<>();
        keys(40).forEach(key -> accesses.addAll(Collections.nCopies(3, key)));
        Inputs inputs = Inputs.of(SlotsRule.NATIVE, Inputs.ids("n", 10)).accesses(accesses);
        List<CheckFinding> findings = inputs.findings(CHECK);
        assertThat(findings).extracting(CheckFinding::name).containsExactly(FindingName.SKEWED_KEYS);
        assertThat(findings.get(0).remedy()).startsWith("the log has too few distinct keys");
    }

    /** Uneven shares should be fixed before the keys are considered. */
    @Test
    void skewOfTheRingIsNotBlamedOnKeys() {
        Inputs inputs = Inputs.of(RingRule.ofPoints(2), "a", "b", "c", "d").accesses(keys(20_000));
        assertThat(inputs.names(CHECK)).isEmpty();
        assertThat(inputs.names(new BalanceCheck())).containsExactly(FindingName.TOO_FEW_POINTS);
    }
}
