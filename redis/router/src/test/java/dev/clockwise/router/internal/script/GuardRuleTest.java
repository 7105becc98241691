package dev.clockwise.router.internal.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.internal.route.GuardRule;
import dev.clockwise.router.internal.route.PatternScope;
import dev.clockwise.router.internal.route.RequestKeys;
import dev.clockwise.router.internal.route.ScriptViolation;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.internal.text.Formatting;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Seeded properties of the rule in {@code rule.lua}, with the placement in Java as the reference. */
@Tag("long")
@Tag("every-redis")
class GuardRuleTest {
    private static final int PLACEMENTS = 200;
    private static final int KEYS = 60;

    /** Delimiters, characters that are special in Lua patterns, line ends, and a NUL byte. */
    private static final List<String> PIECES = List.of(
            "a", "a", "b", "ab", ":", "{", "{", "}", "}", "%", "]", "^", "-", "\n", "\0", "\302\205", "\342\200\250");

    private static final List<String> TAGS = List.of("{}", "{}", "{}", "::", "%]", "^-", "ab");
    private static final List<String> PREFIXES = List.of("a", "ab", "a:", "b", "b:a", "{", "{a", "a{", "%", "a}");

    private static final Map<String, Script> SCRIPTS = new HashMap<>();

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final Random random = new Random(114);

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String randomKey() {
        return IntStream.range(0, random.nextInt(7)).mapToObj(i -> pick(PIECES)).collect(Collectors.joining());
    }

    private List<String> randomPrefixes(int bound) {
        return IntStream.range(0, random.nextInt(bound))
                .mapToObj(i -> pick(PREFIXES))
                .distinct()
                .toList();
    }

    private Placement randomPlacement() {
        String delimiters = pick(TAGS);
        HashTag tag = new HashTag(delimiters.charAt(0), delimiters.charAt(1), pick(List.of(HashTag.Empty.values())));
        boolean hasTag = random.nextInt(6) > 0;
        PositionHash hash = (hasTag ? PositionHash.NATIVE.withTag(tag) : PositionHash.NATIVE)
                .withTagPrefixes(random.nextBoolean() ? randomPrefixes(3) : List.of());
        Topology topology = Topology.of(SlotsRule.of(hash, 8), List.of(Node.of("a"), Node.of("b")));
        Sharding sharding = Sharding.of(randomPrefixes(4), "a").withFollowTags(hasTag && random.nextBoolean());
        return Placement.of(topology.withSharding(random.nextInt(4) == 0 ? null : sharding));
    }

    /** Returns the violations of a script that declares one key, and passes another argument to a command. */
    private static List<ScriptViolation> violations(
            TestClient client, Placement placement, GuardMode mode, String command, String declared, String argument)
            throws IOException {
        Script script =
                SCRIPTS.computeIfAbsent(command, name -> new Script(bytes("redis.call('" + name + "', ARGV[1])")));
        GuardRule rule = new GuardRule(placement);
        List<List<ScriptViolation>> results = new ArrayList<>();
        for (byte[] encoded : List.of(rule.encode(), rule.encode(bytes(declared)))) {
            byte[] last = ScriptWrapper.argument(ScriptWrapper.Replication.OFF, mode, encoded);
            byte[] reply = client.call(
                    bytes("EVAL"), script.wrapper().text(), bytes("1"), bytes(declared), bytes(argument), last);
            assertThat(new String(reply, ISO_8859_1)).doesNotStartWith("-");
            results.add(ScriptReport.parse(Unpooled.wrappedBuffer(reply), script.sha())
                    .violations());
        }
        assertThat(results.get(1))
                .as("with a trusted start: %s %s", Formatting.escape(declared), Formatting.escape(argument))
                .hasSameSizeAs(results.get(0));
        return results.get(0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static boolean stayTogether(Placement placement, String first, String second) {
        return RequestKeys.findSeparateKey(placement, List.of(bytes(first), bytes(second))) == null;
    }

    /** Returns a key that often shares a start or an end with another. */
    private String keyLike(String other) {
        int cut = random.nextInt(other.length() + 1);
        return pick(List.of(
                randomKey(),
                other + randomKey(),
                other.substring(0, cut) + randomKey(),
                randomKey() + other.substring(cut)));
    }

    @Test
    void aKeyIsRefusedIfAndOnlyIfThePlacementMaySeparateItFromTheDeclaredKey() throws Exception {
        TestClient client = fleet.add(fleet.startServer().connect());
        int shardedTogether = 0;
        for (int p = 0; p < PLACEMENTS; p++) {
            Placement placement = randomPlacement();
            InternalPlacement internal = InternalPlacement.of(placement);
            for (int k = 0; k < KEYS; k++) {
                String declared = randomKey();
                String key = keyLike(declared);
                boolean together = stayTogether(placement, declared, key);
                boolean sharded = internal.affinity(bytes(key)).length > 0;
                shardedTogether += together && sharded && !key.equals(declared) ? 1 : 0;
                String description = placement.advanced().keyHash() + " "
                        + placement.topology().sharding() + " " + Formatting.escape(declared + " " + key);

                assertThat(violations(client, placement, GuardMode.ENFORCE, "GET", declared, key)
                                .isEmpty())
                        .as(description)
                        .isEqualTo(together);

                // A rehearsal must also learn of keys that unsharding one prefix would separate.
                boolean hasTagPrefix = placement.advanced().keyHash().tagPrefixLength(bytes(key), 0, key.length()) > 0;
                if (!together
                        || (!hasTagPrefix
                                && !internal.shardPrefixesOf(bytes(key))
                                        .equals(internal.shardPrefixesOf(bytes(declared))))) {
                    assertThat(violations(client, placement, GuardMode.RECORD, "GET", declared, key))
                            .as(description)
                            .singleElement()
                            .satisfies(violation -> assertThat(violation.key()).isEqualTo(bytes(key)));
                }
            }
        }
        assertThat(shardedTogether).isGreaterThan(PLACEMENTS / 2);
    }

    @Test
    void everyMatchOfAnAcceptedPatternStaysWithTheDeclaredKey() throws Exception {
        TestClient client = fleet.add(fleet.startServer().connect());
        int accepted = 0;
        for (int p = 0; p < PLACEMENTS; p++) {
            Placement placement = randomPlacement();
            for (int k = 0; k < KEYS; k++) {
                String declared = randomKey();
                String start = keyLike(declared);
                PatternScope scope = PatternScope.of(placement, bytes(start + "*"));
                if (violations(client, placement, GuardMode.ENFORCE, "KEYS", declared, start + "*")
                        .isEmpty()) {
                    accepted++;
                    assertThat(Stream.generate(() -> start + randomKey())
                                    .limit(50)
                                    .filter(match -> !stayTogether(placement, declared, match))
                                    .map(Formatting::escape))
                            .as(
                                    "matches of %s* that leave %s with %s %s",
                                    Formatting.escape(start),
                                    Formatting.escape(declared),
                                    placement.advanced().keyHash(),
                                    placement.topology().sharding())
                            .isEmpty();
                } else if (scope != null
                        && placement
                                .topology()
                                .sharding()
                                .filter(Sharding::followsTags)
                                .isEmpty()) {
                    assertThat(stayTogether(placement, declared, new String(scope.key(), ISO_8859_1)))
                            .as("the router sends %s* to the node of %s", start, declared)
                            .isFalse();
                }
            }
        }
        assertThat(accepted).isGreaterThan(PLACEMENTS);
    }
}
