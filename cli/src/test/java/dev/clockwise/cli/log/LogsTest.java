package dev.clockwise.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("try") // the logs are only opened and closed
class LogsTest {

    private static final Logger CLOCKWISE_LOGGER = LoggerFactory.getLogger("dev.clockwise.test");
    private static final Logger LIBRARY_LOGGER = LoggerFactory.getLogger("org.example.library");
    private static final String TIME = "[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}\\.[0-9]{3}Z";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5); // it may wrap

    private Logs logs(LogFormat format) {
        return Logs.start(new PrintStream(out, true, StandardCharsets.UTF_8), format, clock::get);
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void textFormatWritesOneLinePerEvent() {
        try (Logs logs = logs(LogFormat.TEXT)) {

            CLOCKWISE_LOGGER.info("{} is back", "node \"a\"");
            CLOCKWISE_LOGGER.debug("not told");
            LIBRARY_LOGGER.info("nor this");
            LIBRARY_LOGGER.warn("a warning\nof\u001b[31m two lines");
            CLOCKWISE_LOGGER.error(
                    "a fault", new IllegalStateException("first", new IllegalArgumentException("cause")));
        }
        assertThat(lines()).hasSize(3);
        assertThat(lines().get(0)).matches(TIME + " INFO node \"a\" is back");
        assertThat(lines().get(1)).endsWith("Z WARN a warning\\x0aof\\x1b[31m two lines");
        assertThat(lines().get(2))
                .contains("Z ERROR a fault (java.lang.IllegalStateException: first < dev.clockwise.cli.log.LogsTest.");
    }

    @Test
    void jsonFormatWritesOneObjectPerEvent() {
        try (Logs logs = logs(LogFormat.JSON)) {

            CLOCKWISE_LOGGER.warn("{} is lost: {}", "node \"a\"", "a\nreason");
            CLOCKWISE_LOGGER.error(
                    "a fault", new IllegalStateException("first", new IllegalArgumentException("the cause")));
        }
        JsonMapper mapper = JsonMapper.builder().build();
        JsonNode warningEvent = mapper.readTree(lines().get(0));
        assertThat(warningEvent.get("time").asString()).matches(TIME);
        assertThat(warningEvent.get("level").asString()).isEqualTo("WARN");
        assertThat(warningEvent.get("message").asString()).isEqualTo("node \"a\" is lost: a\nreason");
        assertThat(warningEvent.get("event").asString()).isEqualTo("{} is lost: {}");
        assertThat(warningEvent.get("logger").asString()).isEqualTo("dev.clockwise.test");
        assertThat(warningEvent.has("stack")).isFalse();
        JsonNode errorEvent = mapper.readTree(lines().get(1));
        assertThat(errorEvent.get("stack").get(0).asString()).isEqualTo("java.lang.IllegalStateException: first");
    }

    @Test
    void repeatedMessagesAreSuppressedAndCounted() {
        try (Logs logs = logs(LogFormat.TEXT)) {

            for (int i = 0; i < 25; i++) {
                CLOCKWISE_LOGGER.warn("node {} is lost", i);
            }
            CLOCKWISE_LOGGER.warn("something else");
            logs.flush();
            // The limit of 10 repeated messages, plus "something else".
            assertThat(lines()).hasSize(11);
            assertThat(lines().get(10)).endsWith("something else");

            clock.addAndGet(LogRateLimiter.WINDOW.toNanos() - 1);
            CLOCKWISE_LOGGER.warn("node {} is lost", 25);
            logs.flush();
            assertThat(lines()).hasSize(11);

            clock.addAndGet(1);
            CLOCKWISE_LOGGER.warn("another");
            logs.flush();
            assertThat(lines()).hasSize(13);
            assertThat(lines().get(11)).endsWith("Z WARN suppressed 16 similar messages in 10 s: node 25 is lost");
            CLOCKWISE_LOGGER.warn("node {} is lost", 26);
            logs.flush();
            assertThat(lines().get(13)).endsWith("node 26 is lost");
            for (int i = 0; i < 12; i++) {
                CLOCKWISE_LOGGER.warn("node {} is lost", i);
            }
        }
        assertThat(lines()).hasSize(24);
        assertThat(lines().get(23)).as("told at the end").contains("suppressed 3 similar messages");
    }

    @Test
    void nothingIsLoggedAfterClose() {
        logs(LogFormat.TEXT).close();
        CLOCKWISE_LOGGER.error("too late");
        assertThat(lines()).isEmpty();
    }
}
