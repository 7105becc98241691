package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans that change the key hash. */
class KeyHashPlanTest {
    @Test
    void shareIsAnUpperBoundIfOnlyTagsChange(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a }, { id: b }]\nplacement: { type: slots }");
        for (String option : List.of("tagPrefixes: [job]", "tag: '{}'", "salt: a")) {
            String warning = CommandRun.of(
                            "plan", "-t", file.toString(), "--placement", "{ type: slots, " + option + " }")
                    .err();
            assertThat(warning).contains(option.startsWith("tag") ? "upper bound" : "the key hash changes");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"tagPrefixes: [job] | true", "tagPrefixes: [session1] | false", "hash: xxh64 | false"})
    void unshardedKeysMoveIfATagPrefixCoversThem(String option, boolean moves, @TempDir Path folder)
            throws IOException {
        String document =
                "clockwise: 1\nnodes: [{ id: a }, { id: b }]\nplacement: { type: rendezvous, shardPrefixes: [session], unshardedNode: a";
        String plain =
                Files.writeString(folder.resolve("plain.yaml"), document + " }").toString();
        String changed = Files.writeString(folder.resolve("changed.yaml"), document + ", " + option + " }")
                .toString();
        for (String documents : List.of(plain + " " + changed, changed + " " + plain)) {
            assertThat(CommandRun.expecting(1, "plan --json " + documents)
                            .json()
                            .at("/unsharded/moves")
                            .asBoolean())
                    .isEqualTo(moves);
        }
    }
}
