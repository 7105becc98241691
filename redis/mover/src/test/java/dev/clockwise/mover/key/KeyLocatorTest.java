package dev.clockwise.mover.key;

import static dev.clockwise.wire.internal.reply.RespConversions.bytesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.placement.MaglevRule;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.resp.PackedStrings;
import dev.clockwise.wire.resp.Value;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KeyLocatorTest {
    private static final List<String> NAMES = Stream.concat(
                    Stream.of("", "{}", "{a", "é"),
                    IntStream.range(0, 600)
                            .mapToObj(i -> i % 3 == 0 ? "user:" + i : i % 3 == 1 ? "a{" + i + "}b" : "key-" + i))
            .toList();
    private static final PackedStrings KEYS = PackedStrings.of(NAMES, name -> name.getBytes(UTF_8));

    private static Topology topology(PlacementRule rule, int... ports) {
        return Topology.of(
                rule,
                IntStream.of(ports)
                        .mapToObj(port -> Node.of("127.0.0.1:" + port).withAddress("127.0.0.1:" + port))
                        .toList());
    }

    static Stream<PlacementRule> rules() {
        return Stream.concat(
                Stream.of(
                        SlotsRule.NATIVE, RingRule.NATIVE, MaglevRule.NATIVE, ModuloRule.NATIVE, RendezvousRule.NATIVE),
                Dialects.all().stream().map(Dialect::rule).filter(KeyLocatorTest::needsOnlyAddresses));
    }

    private static boolean needsOnlyAddresses(PlacementRule rule) {
        try {
            return !Placement.of(topology(rule, 1)).nodes().isEmpty();
        } catch (IllegalArgumentException needsPointsOrAttributes) {
            return false;
        }
    }

    @ParameterizedTest
    @MethodSource("rules")
    void batchesAgreeWithSingleLookups(PlacementRule rule) {
        assertAgrees(MovingKeys.of(topology(rule, 1, 2, 3), topology(rule, 2, 3, 4, 5)));
    }

    @Test
    void batchesAgreeIfShardingOrAddressesChange() {
        Topology full = topology(SlotsRule.NATIVE, 1, 2, 3);
        Node first = full.nodes().get(0);

        assertAgrees(MovingKeys.of(full.withSharding(Sharding.of(List.of("user:"), first.id())), full));
        assertAgrees(MovingKeys.of(full, full.with(first.withAddress("127.0.0.1:2"))));
        assertAgrees(MovingKeys.of(full, full.with(first.withWeight(0))));
        assertAgrees(MovingKeys.of(full, full.withRule(RingRule.NATIVE)).withCopies(2, 1));
    }

    @Test
    void keysThatStayAreNotCopied() {
        Topology one = topology(SlotsRule.NATIVE, 1);
        KeyLocator locator = new KeyLocator(MovingKeys.of(one, one));
        int nameBytes = 200;
        PackedStrings page = PackedStrings.of(NAMES, name -> Arrays.copyOf(name.getBytes(UTF_8), nameBytes));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(locator.leaving("127.0.0.1:1", page)).isEmpty();

        long before = threads.getCurrentThreadAllocatedBytes();
        PackedStrings leaving = locator.leaving("127.0.0.1:1", page);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(leaving).isEmpty();
        assertThat(allocated / page.size()).isLessThan(nameBytes);
    }

    private static void assertAgrees(MovingKeys moving) {
        KeyLocator locator = new KeyLocator(moving);
        assertThat(namesWhere(moving::moves)).isNotEmpty();
        for (int port = 1; port <= 5; port++) {
            String server = "127.0.0.1:" + port;
            assertThat(locator.leaving(server, KEYS))
                    .map(Value::toString)
                    .isEqualTo(namesWhere(key -> moving.leaves(key, server)));

            List<String> arriving = new ArrayList<>();
            locator.forEachSource(
                    server,
                    KEYS,
                    (source, keys) -> keys.forEach(key -> {
                        assertThat(source).isEqualTo(moving.fromServer(bytesOf(key)));
                        arriving.add(key.toString());
                    }));
            assertThat(arriving)
                    .containsExactlyInAnyOrderElementsOf(
                            namesWhere(key -> moving.toServer(key).equals(server)
                                    && !moving.fromServer(key).equals(server)));
        }
        String[] targets = new String[NAMES.size()];
        locator.forEachTarget(KEYS, (target, indexes) -> {
            assertThat(indexes).isSorted();
            IntStream.of(indexes).forEach(index -> targets[index] = target);
        });
        assertThat(KEYS).map(key -> moving.toServer(bytesOf(key))).containsExactly(targets);
    }

    private static List<String> namesWhere(Predicate<byte[]> condition) {
        return NAMES.stream()
                .filter(name -> condition.test(name.getBytes(UTF_8)))
                .toList();
    }
}
