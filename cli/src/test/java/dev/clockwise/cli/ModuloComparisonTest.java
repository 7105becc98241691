package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The modulo baseline does not depend on how the ids of added and removed nodes sort. */
class ModuloComparisonTest {
    private static final byte[] KEYS = IntStream.range(0, 4_000)
            .mapToObj(i -> "user:" + i + "\n")
            .collect(Collectors.joining())
            .getBytes(UTF_8);

    private static String ids(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "db-" + i).collect(Collectors.joining(","));
    }

    private static JsonNode run(String command) {
        return CommandRun.withInput(KEYS, (command + " --json --keys -").split(" ", -1))
                .json();
    }

    private static void assertBaseline(String arguments, double share) {
        JsonNode modulo = run("plan --nodes " + arguments).get("modulo");
        assertThat(modulo.get("share").asDouble()).isEqualTo(share);
        assertThat(modulo.get("keys").asDouble() / 4_000).isBetween(share - 0.03, share + 0.03);
    }

    @Test
    void addedNodesAreAppended() {
        assertBaseline(ids(0, 8) + " --add " + ids(8, 16), 0.5);
    }

    @Test
    void removingNodesIsTheReverse() {
        assertBaseline(ids(0, 16) + " --remove " + ids(8, 16), 0.5);
        assertBaseline("a,b,c,d --weight b=0 --weight c=0", 0.5);
    }

    @Test
    void replacementTakesThePlaceOfTheRemovedNode() {
        assertBaseline("a,b,c,d --remove a --add e", 0.25);
    }

    @Test
    void moduloTopologyGetsItsActualMovement() {
        assertBaseline(ids(0, 8) + " --placement modulo --add " + ids(8, 16), 0.875);
    }

    private static JsonNode moduloRow(String arguments) {
        return run("compare --nodes " + arguments).findParents("join").stream()
                .filter(row -> row.path("type").asString("").equals("modulo"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void compareAgreesWithTheBaselineWhereverTheAddedIdSorts() {
        for (String id : List.of("a", "db-10", "z")) {
            assertThat(moduloRow(ids(0, 7) + " --add " + id).at("/join/share").asDouble())
                    .isEqualTo(0.875);
            assertBaseline(ids(0, 7) + " --add " + id, 0.875);
        }
    }
}
