package dev.clockwise.router.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A repeatable pipeline of transactions and plain commands on two counters, {@code a} and {@code b} after a hash tag.
 * Both start at zero. A lost, repeated, reordered or partial transaction shows in the replies. Not thread-safe.
 */
public final class TransactionPipeline {
    /** A step with several commands is a transaction. */
    private static final List<List<String>> STEPS = List.of(
            List.of("INCR #a"),
            List.of("INCR #a", "INCR #b"),
            List.of("INCR #b", "GET #a", "INCR #a"),
            List.of("GET #a"),
            List.of("INCR #b"),
            List.of("GET #a", "GET #b"),
            List.of("INCR #a", "INCR #a"),
            List.of("GET #a"));

    private final String tag;
    private final Map<String, Long> counters = new HashMap<>();

    public TransactionPipeline(String tag) {
        this.tag = tag;
    }

    /** Sends the pipeline, and asserts that all of it is executed. */
    public void run(TestClient client) throws IOException {
        send(client);
        assertThat(readErrors(client)).isEmpty();
    }

    /** Sends the pipeline in one write. */
    public void send(TestClient client) throws IOException {
        StringBuilder text = new StringBuilder();
        for (List<String> step : STEPS) {
            String commands = String.join("\r\n", step).replace("#", tag) + "\r\n";
            text.append(step.size() == 1 ? commands : "MULTI\r\n" + commands + "EXEC\r\n");
        }
        client.send(text.toString().getBytes(UTF_8));
    }

    /** Reads one pipeline's replies and returns the errors. Asserts that only the other steps ran, once and in order. */
    public List<String> readErrors(TestClient client) throws IOException {
        List<String> errors = new ArrayList<>();
        for (List<String> step : STEPS) {
            StringBuilder expected = new StringBuilder();
            if (step.size() > 1) {
                assertThat(client.read()).asString().isEqualTo("+OK\r\n");
                for (String command : step) {
                    assertThat(client.read()).asString().as(command).isEqualTo("+QUEUED\r\n");
                }
                expected.append('*').append(step.size()).append("\r\n");
            }
            String reply = new String(client.read(), UTF_8);
            if (reply.startsWith("-")) {
                errors.add(reply);
            } else {
                step.forEach(command -> expected.append(execute(command)));
                assertThat(reply).as("%s after the errors %s", step, errors).isEqualTo(expected.toString());
            }
        }
        return errors;
    }

    private String execute(String command) {
        boolean increment = command.startsWith("INCR");
        String value = counters.merge(command.split(" ", 2)[1], increment ? 1L : 0L, Long::sum)
                .toString();
        return (increment ? ":" : "$" + value.length() + "\r\n") + value + "\r\n";
    }
}
