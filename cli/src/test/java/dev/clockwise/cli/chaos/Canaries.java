package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.trial.RespCalls;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Keys that are written before the faults and never changed, so that only the loss of every copy excuses their loss. */
final class Canaries {
    static final List<String> KEYS =
            IntStream.range(0, 600).mapToObj(i -> "canary:" + i).toList();

    private Canaries() {}

    static void write(Machine router, int databases) throws IOException {
        for (int database = 0; database < databases; database++) {
            String suffix = "@" + database;
            assertThat(pipeline(router, database, key -> "SET " + key + " " + key + suffix))
                    .containsOnly("+OK\r\n");
        }
    }

    static List<String> check(Machine router, int databases, Backend.Guarantees guarantees) throws IOException {
        List<String> lost = new ArrayList<>();
        for (int database = 0; database < databases; database++) {
            List<String> replies = pipeline(router, database, key -> "GET " + key);
            for (int i = 0; i < KEYS.size(); i++) {
                String expected = KEYS.get(i) + "@" + database;
                if (!RespCalls.flatten(replies.get(i)).equals(List.of(expected))
                        && !guarantees.mayLoseKey(KEYS.get(i))) {
                    lost.add(expected + " is " + replies.get(i).strip());
                }
            }
        }
        return lost.isEmpty()
                ? List.of()
                : List.of(lost.size() + " of " + databases * KEYS.size()
                        + " keys were lost although a copy survived the faults; " + lost.get(0));
    }

    private static List<String> pipeline(Machine router, int database, UnaryOperator<String> command)
            throws IOException {
        try (TestClient client = Testbed.connect(router)) {
            assertThat(client.call("SELECT " + database)).isEqualTo("+OK\r\n");
            return RespCalls.callAll(client, KEYS.stream().map(command).toList());
        }
    }
}
