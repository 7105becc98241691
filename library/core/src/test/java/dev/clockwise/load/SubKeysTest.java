package dev.clockwise.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotsRule;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names of sub-keys are fixed, and spread over the nodes. */
class SubKeysTest {

    private static final SubKeys SUB_KEYS = SubKeys.of(400);

    @ParameterizedTest
    @CsvSource({
        "likes, likes#3#part",
        "{post:7}:likes, {post:7#3#part}:likes",
        "a{b}c{d}, a{b#3#part}c{d}",
        "{}empty, {}empty#3#part",
        "open{only, open{only#3#part",
        "'', #3#part",
        "größe, größe#3#part"
    })
    void theNamesFollowTheRule(String key, String expectedName) {
        assertThat(SUB_KEYS.name(key, 3)).isEqualTo(expectedName);
        assertThat(SUB_KEYS.names(key))
                .hasSize(400)
                .doesNotHaveDuplicates()
                .element(3)
                .isEqualTo(expectedName);
    }

    @ParameterizedTest
    @CsvSource({"likes, {}", "{post:7}:likes, {}", "$post$:likes, $$"})
    void thePartsSpreadOverAllNodesWithAndWithoutTags(String key, String characters) {
        HashTag tag = HashTag.parse(characters);
        List<Node> nodes = List.of(Node.of("a"), Node.of("b"), Node.of("c"), Node.of("d"));
        for (PlacementRule rule : List.of(
                SlotsRule.NATIVE, RingRule.NATIVE.withTag(tag), SlotsRule.of(PositionHash.NATIVE.withTag(tag), 16))) {
            Placement placement = Placement.of(Topology.of(rule, nodes));
            Map<Node, Long> subKeysPerNode = SUB_KEYS.withTag(tag).names(key).stream()
                    .collect(Collectors.groupingBy(placement::owner, Collectors.counting()));
            // 400 sub-keys on 4 nodes average 100 per node.
            assertThat(subKeysPerNode.values()).hasSize(4).allMatch(count -> count > 60 && count < 140);
        }
    }

    @Test
    void badArgumentsAreRefused() {
        assertThatThrownBy(() -> SubKeys.of(0)).hasMessageContaining("1 to 65536 sub-keys (was 0)");
        assertThatThrownBy(() -> SUB_KEYS.withTag(new HashTag('#', '#')))
                .hasMessageContaining("choose other characters");
        assertThatThrownBy(() -> SUB_KEYS.name("k", 400)).isInstanceOf(IndexOutOfBoundsException.class);
    }
}
