package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Sharding;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests how the commands read, change, keep and report {@code shardPrefixes}, without servers. */
class ShardPrefixesCommandTest {
    private static final String SESSIONS = "shardPrefixes: ['sess:'], unshardedNode: b";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--add c",
                "--remove a",
                "--placement tokens",
                "--placement slot-table",
                "--placement twemproxy-ketama"
            })
    void otherChangesLeaveTheUnshardedKeys(String change) throws IOException {
        write(SESSIONS);
        assertThat(operator.run(0, "plan --apply --force " + change).text())
                .contains("Unsharded keys stay on b.", "of sharded keys move");
        assertThat(operator.revision().topology().sharding()).contains(Sharding.of(List.of("sess:"), "b"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --unsharded-node a | All unsharded keys move from b to a.
            --shard :1:        | ":1:" become sharded
            --unshard sess:    | No prefix is sharded
            --shard-all        | The unsharded keys of b are spread
            """)
    void aChangeOfTheShardingIsNotAppliedWithoutItsData(String change, String effect) throws IOException {
        write(SESSIONS);
        Path draft = fleet.folder().resolve("next.json");
        assertThat(operator.run(1, "plan --apply " + change).text())
                .contains(effect)
                .doesNotContain("No key moves");
        assertThat(operator.revision().version()).isEqualTo(1);
        operator.run(1, "plan --save " + draft + " " + change);
        assertThat(CommandRun.expecting(1, "diff " + fleet.topologyFile() + " " + draft)
                        .text())
                .contains("unshardedNode b");
    }

    @Test
    void binaryPrefixesAndFollowTagsAreWrittenAndKept() throws IOException {
        write("tag: '{}', shardPrefixes: ['My App:', '用户:', { hex: 0010 }, { hex: 613a }], unshardedNode: b");
        Path draft = fleet.folder().resolve("next.json");

        assertThat(operator.run(1, "plan --follow-tags --shard-hex aced --unshard-hex 0010 --save " + draft)
                        .text())
                .contains("{ hex: aced } become sharded", "{ hex: 0010 } move to", "whose hash tag starts with");
        assertThat(TopologyDocument.read(draft).sharding().orElseThrow())
                .hasToString("shardPrefixes [My App:, a:, { hex: aced }, 用户:], followTags, unshardedNode b");
        JsonNode shown =
                CommandRun.expecting(0, "topology show --json -t " + draft).json();
        assertThat(shown.findValue("sharding"))
                .hasToString("{\"shardPrefixes\":[\"My App:\",\"a:\",\"用户:\"],\"shardPrefixesHex\":[\"aced\"],"
                        + "\"followTags\":true,\"unshardedNode\":\"b\"}");
        assertThat(operator.run(2, "plan --shard-hex 0xac").err())
                .hasLineCount(1)
                .contains("without 0x");
    }

    @Test
    void diffFindsKeysThatOnlyFollowTagsShards() throws IOException {
        write("tag: '{}', shardPrefixes: ['cart:', 'lock:', z, '{'], unshardedNode: b");
        Path draft = fleet.folder().resolve("next.json");
        operator.run(1, "plan --follow-tags --save " + draft);

        assertThat(CommandRun.expecting(1, "diff " + fleet.topologyFile() + " " + draft)
                        .text())
                .contains("followTags");
    }

    @Test
    void planCountsUnshardedKeysSeparately() throws IOException {
        write(SESSIONS);
        Path keys = Files.writeString(fleet.folder().resolve("keys"), "queue\n{t}x\n");
        assertThat(operator.run(0, "plan --add c --keys " + keys).text()).contains("0 of 2 unsharded keys move");
        Files.writeString(keys, "queue\n{t}x\nsess:1\n");
        JsonNode plan =
                operator.run(1, "plan --json --unsharded-node a --keys " + keys).json();
        assertThat(List.of("/moved/ofKeys", "/moved/keys", "/unsharded/keys", "/unsharded/movedKeys"))
                .map(field -> plan.at(field).asInt())
                .containsExactly(1, 0, 2, 2);
    }

    @Test
    void planNamesOtherEffectsOnUnshardedKeys() throws IOException {
        write(SESSIONS + ", tagPrefixes: ['bull:']");
        assertThat(operator.run(1, "plan --placement slots").text()).contains("\"bull:\" move to the unsharded node");
        fleet.writeTopology(Revision.of(operator.revision().topology().withReplicas(2)));
        assertThat(operator.run(0, "plan --add c").text())
                .contains("copies of all unsharded keys are on b, c (were on b, a)");
    }

    @Test
    void noWeightsAreProposedForUnshardedLoad() throws IOException {
        write(SESSIONS);
        assertThat(operator.run(1, "check --load a=10,b=90").text())
                .contains("weights do not move")
                .doesNotContain("--weight a");
    }

    @Test
    void lookupsAndSharesSayWhatIsSharded() throws IOException {
        write(SESSIONS);
        for (int i = 0; i < 8; i++) {
            assertThat(operator.run(0, "owner --json k" + i).text()).containsPattern("\"owner\": ?\"b\"");
        }
        assertThat(operator.run(0, "explain queue").text()).contains("no shard prefix matches");
        assertThat(operator.run(0, "balance").text()).contains("only the sharded keys", "on b.");
        assertThat(operator.run(1, "check").text()).contains("only the sharded keys");
        assertThat(operator.run(0, "topology show").text()).contains("shardPrefixes [sess:]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shardPrefixes: [x]                          | balance                    | add "unshardedNode: ID"
            unshardedNode: a                            | balance                    | shardPrefixes
            shardPrefix: [x], unshardedNode: a          | balance                    | shardPrefixes
            shardPrefixes: [""], unshardedNode: a       | balance                    | 1 to 128
            shardPrefixes: [x], unshardedNode: z        | balance                    | (was "z")
            shardPrefixes: [x], unshardedNode: a        | plan --remove a            | --unsharded-node ID
            shardPrefixes: [x], unshardedNode: a        | move --weight a=0          | --unsharded-node ID
            shardPrefixes: [x], unshardedNode: a        | plan --unshard z           | (was "z")
            shardPrefixes: [x, xy], unshardedNode: a    | plan --unshard xy          | remove that prefix too
            shardPrefixes: [x], unshardedNode: a        | plan --shard z --shard-all | cannot be combined
            shardPrefixes: ["x*"], unshardedNode: a     | balance                    | not a pattern
            shardPrefixes: [x], unshardedNode: a        | plan --shard a:,b:         | repeat the option
            tag: "{}"                                   | plan --shard z             | shards every key
            """)
    void invalidSettingsGetOneLine(String options, String command, String message) throws IOException {
        write(options);
        assertThat(operator.run(2, command).err()).contains(message).hasLineCount(1);
    }

    private void write(String options) throws IOException {
        Files.writeString(
                fleet.topologyFile(),
                "clockwise: 1\nplacement: { type: slots, bits: 10, " + options + " }\nnodes: [{ id: a }, { id: b }]\n");
    }
}
