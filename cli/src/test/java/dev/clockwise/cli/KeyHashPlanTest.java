package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tag prefixes are the only part of the key hash that affects unsharded keys. */
class KeyHashPlanTest {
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
