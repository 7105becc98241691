package dev.clockwise.cli.assess.prefix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.mover.traffic.Operation;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.internal.command.DataType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which prefixes are proposed for which key names. */
class PrefixAnalysisTest {
    private static final Placement FULLY_SHARDED = Placement.of(TopologyDocument.parse(
            "clockwise: 1\nplacement: { type: slots, tag: '{}' }\nnodes: [{ id: a }]", "the test topology"));

    private final PrefixAnalysis analysis = new PrefixAnalysis(FULLY_SHARDED);
    private final Random random = new Random(1);

    /** In a name, {@code #} is a number, {@code %} a UUID and {@code @} a word. A leading {@code !} makes a list. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sess:%                                            | sess:
            app:cache:#,app:users:#                           | app:cache:,app:users:
            user:#:name,user:#:mail                           | user:
            user:@:name                                       | user:
            :1:page:#                                         | :1:page:
            shop:prod1:cache:#                                | shop:prod1:cache:
            cache:v42:page:#,cache:v42:user:#                 | cache:
            cache:V2:#                                        | cache:
            cache:v42:#,!cache:jobs                           | cache:v42:
            v2:cache:#                                        | v2:cache:
            stats:2027-01-02:#                                | stats:
            pages::https://shop.example.org/@/@/#             | pages::
            pages::https://shop.example.org/help/#            | pages::
            用户:#,订单:%                                     | 用户:,订单:
            My App:#                                          | My App:
            Café:menü:#                                       | Café:menü:
            cart:#,lock:{cart:#},{cart:#}:options             | cart:
            {user:#}:profile                                  | user:
            user:{%}:profile                                  | user:
            user:{@.@}:profile                                | user:
            cart:#,!waiters:{cart:#}                          | ''
            spring:session:sessions:%,page:#                  | page:
            people:%,people:%:idx,people:city:#               | ''
            app:people:%,app:people:%:phantom,app:cache:#     | app:cache:
            bull:mail:#                                       | ''
            %                                                 | ''
            """)
    void prefixEndsWhereNamesStartToVary(String names, String prefixes) {
        for (String name : names.split(",", -1)) {
            for (int i = 0; i < 200; i++) {
                String key = name.replace("#", Integer.toString(i))
                        .replace("%", new UUID(random.nextLong(), random.nextLong()).toString())
                        .replaceFirst("@", word(random.nextInt(500)))
                        .replaceFirst("@", word(random.nextInt(500)));
                add(key.replaceFirst("^!", "").getBytes(UTF_8), key.startsWith("!") ? DataType.QUEUE : DataType.PLAIN);
            }
        }

        assertThat(proposal().stream().map(ShardPrefix::toString).collect(Collectors.joining(",")))
                .isEqualTo(prefixes);
    }

    @Test
    void serializedKeysGetAPrefixForEachLength() throws IOException {
        for (int i = 10; i < 200; i++) {
            add(serialize("user:" + i), DataType.PLAIN);
        }
        add(serialize("job:next"), DataType.QUEUE);

        assertThat(proposal())
                .map(ShardPrefix::hex)
                .containsExactly("aced0005740007757365723a", "aced0005740008757365723a");
    }

    @Test
    void siblingsBeyondTheLimitAreMergedUnlessTheirParentIsUnsafe() {
        List<String> caches = IntStream.range(0, 25 * 6)
                .mapToObj(i -> word(i / 6) + ":" + word(i % 6) + ":")
                .toList();
        for (String cache : caches) {
            IntStream.range(0, 10).forEach(i -> add((cache + i).getBytes(UTF_8), DataType.PLAIN));
        }
        add((word(0) + ":jobs").getBytes(UTF_8), DataType.QUEUE);

        List<ShardPrefix> proposal = proposal();

        assertThat(proposal).hasSizeBetween(60, 64).doesNotContain(ShardPrefix.of(word(0) + ":"));
        assertThat(caches)
                .allMatch(cache -> proposal.stream().anyMatch(prefix -> prefix.isPrefixOf(cache.getBytes(UTF_8))));
    }

    private static String word(int number) {
        return "word" + (char) ('a' + number / 26) + (char) ('a' + number % 26);
    }

    private static byte[] serialize(String key) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(key);
        }
        return bytes.toByteArray();
    }

    /** Adds a stored key, and a command that uses it. */
    private void add(byte[] key, DataType type) {
        analysis.addKey(0, key, type == DataType.QUEUE ? "list" : "string", 100);
        analysis.add(new Operation(Operation.Kind.COMMAND, "get", type, "", 0, List.of(new String(key, ISO_8859_1))));
    }

    private List<ShardPrefix> proposal() {
        return analysis.rows(Optional.empty()).stream()
                .filter(PrefixRow::sharded)
                .flatMap(row -> row.shardPrefix().stream())
                .sorted()
                .toList();
    }
}
