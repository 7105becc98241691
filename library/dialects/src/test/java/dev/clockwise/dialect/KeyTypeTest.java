package dev.clockwise.dialect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.common.hash.Hashing;
import dev.clockwise.HashRing;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.difference.internal.Diagnosis;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code keyType} parameter. The {@code peers} module compares each type with the real libraries. */
class KeyTypeTest {

    private static final int NODES = 10;
    private static final UUID ID = UUID.fromString("123e4567-e89b-12d3-a456-426614174abc");

    private static final List<String> TYPED_DIALECTS = List.of(
            "cassandra-murmur3", "cassandra-random", "kafka", "hazelcast", "ignite", "infinispan", "guava", "pekko");

    /** Returns a topology of ten nodes for a dialect and its parameters, as in {@code guava hash=md5}. */
    private static Topology topology(String placement) {
        List<String> words = List.of(placement.split(" "));
        Map<String, String> parameters = new HashMap<>();
        words.stream().skip(1).map(word -> word.split("=", 2)).forEach(pair -> parameters.put(pair[0], pair[1]));
        DialectRule rule = Dialects.named(words.get(0)).orElseThrow().rule(parameters);
        return Topology.of(
                rule, IntStream.range(0, NODES).mapToObj(i -> node(rule, i)).toList());
    }

    private static Node node(DialectRule rule, int number) {
        Node node = Node.of("n" + number);
        if (rule.type().startsWith("cassandra")) {
            BigInteger size = rule.spaceOfGivenPoints().orElseThrow().size();
            return node.withPoints(List.of(
                    Position.of(size.multiply(BigInteger.valueOf(number)).divide(BigInteger.valueOf(NODES)))));
        }
        if (rule.spaceOfGivenPoints().isPresent()) {
            return node.withPoints(IntStream.range(
                            0, rule.spaceOfGivenPoints().orElseThrow().size().intValueExact())
                    .filter(slot -> slot % NODES == number)
                    .mapToObj(Position::of)
                    .toList());
        }
        return rule.attributes().contains("order") ? node.withAttribute("order", "" + number) : node;
    }

    private static HashRing<String> ring(String placement) {
        return HashRing.of(topology(placement), Node::id);
    }

    private static Position position(String placement, String key) {
        PositionHash hash = Placement.of(topology(placement)).advanced().keyHash();
        byte[] padded = ("12" + key + "34").getBytes(UTF_8);
        return hash.position(padded, 2, padded.length - 4);
    }

    static Stream<String> typedDialects() {
        return TYPED_DIALECTS.stream();
    }

    @Test
    void numberHasItsGuavaBucketInEveryForm() {
        HashRing<String> ring = ring("guava hash=none keyType=long");
        assertThat(List.of(ring.locate(42L), ring.locate("42"), ring.locate("42".getBytes(UTF_8))))
                .containsOnly("n" + Hashing.consistentHash(42L, NODES));
    }

    @ParameterizedTest
    @MethodSource("typedDialects")
    void numbersAndUuidsAreRejectedWithoutKeyType(String dialect) {
        HashRing<String> ring = ring(dialect);
        assertThatIllegalStateException()
                .isThrownBy(() -> ring.locate(42L))
                .withMessageContainingAll(dialect, "a long key", "keyType", "text");
        assertThatIllegalStateException().isThrownBy(() -> ring.locate(ID)).withMessageContaining("a UUID key");
    }

    @Test
    void rejectionNamesTheRemedy() {
        assertThatIllegalStateException()
                .isThrownBy(() -> ring("guava").locate(42L))
                .withMessage("the guava dialect cannot place a long key without keyType: set keyType to the type of"
                        + " the keys (long with hash: none for consistentHash(key, buckets); otherwise text for"
                        + " hashString, int for hashInt, long for hashLong)");
        assertThatIllegalStateException()
                .isThrownBy(() -> ring("cassandra-murmur3 keyType=long").locate(ID))
                .withMessageStartingWith(
                        "the cassandra-murmur3 dialect cannot place a UUID key with keyType long: set");
        assertThatIllegalStateException()
                .isThrownBy(() -> ring("cassandra-murmur3 keyType=uuid").locate(42L))
                .withMessageContaining("keyType uuid");
    }

    @ParameterizedTest
    @MethodSource("typedDialects")
    void textTypeAcceptsNumbersAndUuidsAndMovesNoKey(String dialect) {
        HashRing<String> untyped = ring(dialect);
        HashRing<String> text = ring(dialect + " keyType=text");
        for (long key = 0; key < 100; key++) {
            UUID uuid = new UUID(key, key);
            assertThat(text.locate(key)).isEqualTo(untyped.locate(Long.toString(key)));
            assertThat(text.locate(uuid)).isEqualTo(untyped.locate(uuid.toString()));
        }
        Topology before = topology(dialect);
        Topology after = topology(dialect + " keyType=text");
        assertThat(after.placementFingerprint()).isEqualTo(before.placementFingerprint());
        assertThat(after.documentFingerprint()).isNotEqualTo(before.documentFingerprint());
    }

    @Test
    void otherDialectsHashNumbersAndUuidsAsText() {
        List<Dialect> others = Dialects.all().stream()
                .filter(dialect -> !TYPED_DIALECTS.contains(dialect.name()))
                .toList();
        assertThat(others).isNotEmpty().allSatisfy(dialect -> {
            Placement empty = Placement.of(Topology.of(dialect.rule(), List.of()));
            assertThat(List.of(empty.owner(42L), empty.owner(ID))).containsOnly(Node.NONE);
        });
    }

    /** The expected fields follow specs/formats/fingerprint-v1.md. */
    @Test
    void binaryTypeIsInTheNameOfTheKeyHash() {
        assertThat(topology("guava keyType=long").rule().canonical())
                .containsExactly(
                        "hash=murmur3_128", "key-hash=murmur3_128_long_le[0:8:little] mod 2^64", "ranking=jump");
        assertThat(topology("cassandra-murmur3 keyType=uuid").rule().canonical())
                .startsWith("key-hash=murmur3_64_cassandra_uuid_be[0:8:big] mod 2^64 signed");
    }

    @ParameterizedTest
    @CsvSource({
        "long, +42, 42",
        "long, 00000000000000000000000042, 42",
        "long, -0, 0",
        "int, -02147483648, -2147483648",
        "uuid, 123E4567-E89B-12D3-A456-426614174ABC, 123e4567-e89b-12d3-a456-426614174abc"
    })
    void spellingsOfOneValueHaveOnePosition(String type, String spelling, String usual) {
        String placement = "cassandra-murmur3 keyType=" + type;
        assertThat(position(placement, spelling)).isEqualTo(position(placement, usual));
    }

    @ParameterizedTest
    @CsvSource({
        "long, ''",
        "long, -",
        "long, user:42",
        "long, '42 '",
        "long, 4.2",
        "long, \u0664\u0662",
        "long, 9223372036854775808",
        "long, -9223372036854775809",
        "long, 18446744073709551658",
        "int, 2147483648",
        "int, -2147483649",
        "uuid, 42",
        "uuid, 123e4567-e89b-12d3-a456-426614174abg",
        "uuid, 123e4567ae89b-12d3-a456-426614174abc",
        "uuid, 123e4567e89b12d3a456426614174abc"
    })
    void keyOfAnotherTypeIsReplacedByItsHash(String type, String key) {
        byte[] bytes = key.getBytes(UTF_8);
        long hash = HashFunction.XXH3_64.number(bytes, 0, bytes.length);
        String substitute = switch (type) {
            case "int" -> Integer.toString((int) hash);
            case "long" -> Long.toString(hash);
            default -> new UUID(hash, hash).toString();
        };
        String placement = "cassandra-murmur3 keyType=" + type;
        assertThat(position(placement, key)).isEqualTo(position(placement, substitute));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "cassandra-murmur3"})
    void serializedKeysKeepTheirOwnersWhenTheKeyTypeIsSet(String dialect) {
        PositionHash untyped = Placement.of(topology(dialect)).advanced().keyHash();
        PositionHash typed =
                Placement.of(topology(dialect + " keyType=long")).advanced().keyHash();
        for (long id = -50; id < 50; id++) {
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
            assertThat(typed.position(key, 0, key.length)).isEqualTo(untyped.position(key, 0, key.length));
        }
    }

    @Test
    void aNumberOutsideTheIntRangeIsRefusedForIntKeys() {
        Placement placement = Placement.of(topology("kafka keyType=int"));
        assertThat(placement.owner(Integer.MIN_VALUE)).isEqualTo(placement.owner("" + Integer.MIN_VALUE));
        assertThatIllegalStateException()
                .isThrownBy(() -> placement.owner(5_000_000_000L))
                .withMessageContaining("with keyType int");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guava hash=none", "guava hash=none keyType=text", "guava hash=none keyType=int"})
    void guavaWithoutHashNeedsLongKeys(String placement) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> topology(placement))
                .withMessageStartingWith("hash none of guava needs keyType long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guava hash=none keyType=long", "kafka keyType=int", "cassandra-random keyType=uuid"})
    void adoptionRefusesBinaryKeys(String placement) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Adoption.of(topology(placement)))
                .withMessageContainingAll("keyType", "nothing was adopted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guava", "guava hash=md5", "guava hash=murmur3_32_fixed", "kafka", "cassandra-murmur3"})
    void adoptionKeepsOwnersOfTextKeys(String placement) {
        Topology text = topology(placement + " keyType=text");
        Placement before = Placement.of(text);
        Placement after = Placement.of(Adoption.of(text));
        for (long key = 0; key < 100; key++) {
            assertThat(after.owner(key).id()).isEqualTo(before.owner(key).id());
        }
    }

    /** Returns the changes that explain the given buckets of the keys 0 to 199. */
    private static List<String> diagnose(String placement, IntUnaryOperator bucket) {
        List<byte[]> keys =
                IntStream.range(0, 200).mapToObj(i -> ("" + i).getBytes(UTF_8)).toList();
        List<String> owners = IntStream.range(0, 200)
                .mapToObj(i -> "n" + bucket.applyAsInt(i))
                .toList();
        return describe(Diagnosis.of(topology(placement), keys, owners));
    }

    private static List<String> describe(Diagnosis diagnosis) {
        return diagnosis.causes().stream()
                .map(cause -> cause.change().name() + ": " + cause.change().right())
                .toList();
    }

    @Test
    @SuppressWarnings("deprecation") // Guava discourages MD5, but applications use it
    void recordedOwnersRevealHowGuavaWasCalled() {
        assertThat(diagnose("guava", i -> Hashing.consistentHash(i, NODES)))
                .containsExactly("dialect: guava { hash: none, keyType: long }");
        assertThat(diagnose(
                        "guava",
                        i -> Hashing.consistentHash(Hashing.murmur3_128().hashLong(i), NODES)))
                .containsExactly("keyType: long");
        assertThat(diagnose("guava", i -> Hashing.consistentHash(Hashing.md5().hashString("" + i, UTF_8), NODES)))
                .containsExactly("hash: md5");
        assertThat(diagnose("kafka", i -> Hashing.consistentHash(Hashing.md5().hashInt(i), NODES)))
                .containsExactly("dialect: guava { hash: md5, keyType: int }");
    }

    @ParameterizedTest
    @CsvSource({"kafka, long", "guava, int", "cassandra-murmur3, uuid"})
    void sampleKeysRevealDifferentKeyTypes(String dialect, String type) {
        assertThat(describe(Diagnosis.of(topology(dialect), topology(dialect + " keyType=" + type))))
                .containsExactly("keyType: " + type);
    }
}
