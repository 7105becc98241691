package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which moves are risky, and which commands are reruns of an interrupted move. */
class MovePolicyTest {
    private static final String RERUN_MESSAGE = "has already cut over";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { dialect: twemproxy-ketama, hashTag: "$$" } | slots | $u$:1
            { dialect: twemproxy-ketama, hashTag: "$$" } | { type: slots, tag: "{}" } | $u$:1
            { type: slots, tag: "{}" } | { type: slots, tag: "[]" } | {u}:1
            { dialect: envoy-redis-maglev, hashTagging: "yes" } | slots | {u}:1
            { dialect: redis-cluster } | slots | {u}:1
            { dialect: twemproxy-ketama, hashTag: "$$" } | { type: slots, tag: "$$" } |
            { dialect: redis-cluster } | { type: slots, tag: "{}" } |
            """)
    void droppingOrChangingTheHashTagIsARisk(
            String oldPlacement, String newPlacement, String affectedKey, @TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 0, 1)) {
            Files.writeString(
                    site.file,
                    "clockwise: 1\nplacement: %s\nnodes: [{ id: a, address: '%s' }]\n"
                            .formatted(oldPlacement, site.start("a")));

            CommandRun run = CommandRun.of("move", "-t", site.file.toString(), "--placement", newPlacement, "--json");

            assertThat(run.code()).as(run.err()).isEqualTo(1);
            if (affectedKey == null) {
                assertThat(run.text()).doesNotContain("\"tags\"");
            } else {
                assertThat(run.text()).contains("\"tags\"", affectedKey);
                assertThat(run.err()).contains("--force");
            }
        }
    }

    @Test
    void rerunWithOtherSpellingFinishesTheSameMove(@TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 1)) {
            String address = site.start("c");
            site.killMove(
                    "--add c --address c=" + address,
                    Step.REMOVE,
                    topology -> topology.plus(Node.of("c").withAddress(address)));

            assertThat(site.run(2, "move --add c=2 --address c=" + address).err())
                    .contains("already in the topology");
            assertThat(site.run(0, "move --yes --replace=c=" + address + " --add c=1.0")
                            .err())
                    .contains(RERUN_MESSAGE);
            site.assertCopies(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"--reverse, 2", "--reverse=true, 2", "--remove c, 3", "--remove c -t 'x --reverse y', 3"})
    void reverseUndoesAKilledMoveUnlessThatWasAReversal(
            String killedMoveOptions, int expectedNodes, @TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 1)) {
            site.run(0, "move --yes --force --add c --address c=" + site.start("c"));
            site.killMove(killedMoveOptions, Step.REMOVE, topology -> topology.minus("c"));

            site.run(0, "move --reverse --yes --force");

            assertThat(site.revision().topology().nodes()).hasSize(expectedNodes);
            site.assertCopies(1);
        }
    }
}
