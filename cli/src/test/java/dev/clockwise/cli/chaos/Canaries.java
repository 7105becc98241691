package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.trial.RespCalls;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Keys that are written before the faults and never changed, so that only the loss of every copy excuses their loss. */
final class Canaries {
    static final List<String> KEYS =
            IntStream.range(0, 600).mapToObj(i -> "canary:" + i).toList();

    private Canaries() {}

    static void write(Machine router) throws IOException {
        assertThat(pipeline(router, key -> "SET " + key + " " + key)).containsOnly("+OK\r\n");
    }

    static List<String> check(Machine router, Backend.Guarantees guarantees) throws IOException {
        List<String> replies = pipeline(router, key -> "GET " + key);
        List<String> lost = IntStream.range(0, KEYS.size())
                .filter(i -> !RespCalls.flatten(replies.get(i)).equals(List.of(KEYS.get(i))))
                .filter(i -> !guarantees.mayLoseKey(KEYS.get(i)))
                .mapToObj(i -> KEYS.get(i) + " is " + replies.get(i).strip())
                .toList();
        return lost.isEmpty()
                ? List.of()
                : List.of(lost.size() + " of " + KEYS.size() + " keys were lost although a copy survived the faults; "
                        + lost.get(0));
    }

    private static List<String> pipeline(Machine router, UnaryOperator<String> command) throws IOException {
        try (TestClient client = Testbed.connect(router)) {
            return RespCalls.callAll(client, KEYS.stream().map(command).toList());
        }
    }
}
