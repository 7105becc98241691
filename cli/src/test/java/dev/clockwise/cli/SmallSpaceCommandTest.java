package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** How the planning commands report a placement that computes owners for only a few positions. */
@Tag("long")
@Tag("cpu-bound")
class SmallSpaceCommandTest {

    private static final String NODES =
            IntStream.rangeClosed(1, 40).mapToObj(i -> "node-" + i).collect(Collectors.joining(","));

    private static JsonNode run(String command, String placement) {
        return CommandRun.of(command, "--nodes", NODES, "--placement", placement, "--json")
                .json();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignite", "{ type: rendezvous, space: 1024 }"})
    void imbalanceIsReportedByEveryCommand(String placement) {
        assertThat(CommandRun.of("balance", "--nodes", NODES, "--placement", placement)
                        .text())
                .containsPattern("max/mean 1\\.[2-9]")
                .contains("exact")
                .doesNotContain("expected");
        assertThat(run("compare", placement).at("/advice/keep").asBoolean()).isFalse();
        assertThat(run("check", placement).get("findings").findValuesAsString("name"))
                .contains("uneven-shares");
        assertThat(CommandRun.of("plan", "--nodes", NODES, "--placement", placement, "--add", "new")
                        .text())
                .contains("of keys move (exact)");
    }

    @Test
    void numberedShardsDoNotKeepAnUnevenJumpBack() {
        assertThat(run("compare", "{ type: jumpback, space: 1024 }")
                        .at("/advice/keep")
                        .asBoolean())
                .isFalse();
    }
}
