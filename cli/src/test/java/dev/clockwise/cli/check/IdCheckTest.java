package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdCheckTest {

    private static final IdCheck CHECK = new IdCheck();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1",
                "10.0.0.1:6379",
                "cache-1.example.com:11211",
                "cache-1:6379",
                "redis://cache-1",
                "redis://10.0.0.1:6379/0",
                "::1",
                "fe80::1ff:fe23:4567:890a",
                "2001:db8:0:0:0:0:2:1",
                "[2001:db8::1]:6379",
                "[::1]"
            })
    void addressesAreFound(String id) {
        assertThat(Inputs.of(RingRule.NATIVE, id, "b").names(CHECK)).containsExactly(FindingName.IDS_LIKE_ADDRESSES);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cache-1",
                "cache-1.example.com",
                "shard:7",
                "a:b:c",
                "node-0",
                "10.0.0",
                "7",
                "beef",
                "1.2.3.4.5",
                "http:",
                "rack 3: cache 4"
            })
    void namesAreFine(String id) {
        assertThat(Inputs.of(RingRule.NATIVE, id, "b").names(CHECK)).isEmpty();
    }

    @Test
    void idEqualToAddressIsReported() {
        Node node = Node.of("cache").withAddress("cache");
        Placement placement = Placement.ring(node, Node.of("b"));
        assertThat(Inputs.of(placement).names(CHECK)).containsExactly(FindingName.IDS_LIKE_ADDRESSES);
        assertThat(Inputs.of(Placement.ring(node.withAddress("redis://cache:1234"), Node.of("b")))
                        .names(CHECK))
                .isEmpty();
    }

    /** Renaming one of 8 nodes moves about 2/8 of the keys, minus those that it owns under both IDs. */
    @Test
    void findingValueIsShareMovedByRename() {
        String[] ids = new String[8];
        for (int i = 0; i < 8; i++) {
            ids[i] = "10.0.0." + (i + 1) + ":11211";
        }
        Inputs inputs = Inputs.of(RingRule.NATIVE, ids);
        CheckFinding finding = inputs.findings(CHECK).get(0);
        Placement before = inputs.input().placement();
        String oldId = inputs.input().activeShares().stream()
                .max(Comparator.comparing(Balance.NodeShare::share))
                .orElseThrow()
                .node()
                .id();
        Movement movement = Movement.between(before, before.minus(oldId).plus(Node.of(oldId + "-new")));
        double retainedShare = movement.heirs(oldId).stream()
                .filter(flow -> flow.to().id().equals(oldId + "-new"))
                .mapToDouble(flow -> flow.share().toDouble())
                .sum();
        assertThat(retainedShare).isGreaterThan(0);
        assertThat(finding.value()).isCloseTo(movement.moved().toDouble() - retainedShare, within(1e-12));
        assertThat(finding.value()).isBetween(0.2, 0.3);
        assertThat(finding.description())
                .startsWith("8 ids look like an address: if the address of \"" + oldId + "\" changes, ");
    }

    @Test
    void usesExpectedMovementIfExactIsUnavailable() {
        CheckFinding finding = Inputs.of(RendezvousRule.NATIVE, "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4")
                .findings(CHECK)
                .get(0);
        // Of the five IDs, the old or the new one ranks first for 2/5 of the keys. For 1/10, they rank first and
        // second, so the key stays on the renamed node: 0.4 - 0.1 = 0.3.
        assertThat(finding.value()).isCloseTo(0.3, within(1e-12));
        assertThat(finding.description()).endsWith("(expected)");
    }

    @Test
    void consecutiveNumericIdsAreReported() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, Inputs.ids("", 12));
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.IDS_LIKE_POSITIONS);
        Placement before = inputs.input().placement();
        Placement after = Placement.of(before.topology().minus("12"));
        double retainedShare = Movement.between(before, after).flows().stream()
                .filter(flow -> flow.from().id().equals("12") && flow.to().id().equals("11"))
                .map(Flow::share)
                .mapToDouble(share -> share.toDouble())
                .sum();
        assertThat(finding.value()).isCloseTo(1 - retainedShare, within(1e-12));
        assertThat(finding.description()).startsWith("the ids are the numbers 1 to 12: if node \"1\" leaves");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 1 3", "2 3 4", "17 4211", "0 1 2a", "node-0 node-1 node-2", "00 01 02", "0"})
    void nonIndexIdsAreAccepted(String ids) {
        assertThat(Inputs.of(RingRule.NATIVE, ids.split(" ", -1)).names(CHECK)).isEmpty();
    }

    @Test
    void idsAreIgnoredWithExplicitPoints() {
        List<Node> nodes = List.of(
                Node.of("10.0.0.1").withPoints(List.of(Position.of(1))),
                Node.of("10.0.0.2").withPoints(List.of(Position.of(1L << 63))));
        assertThat(Inputs.of(Placement.of(Topology.of(RingRule.TOKENS, nodes))).names(CHECK))
                .isEmpty();
    }
}
