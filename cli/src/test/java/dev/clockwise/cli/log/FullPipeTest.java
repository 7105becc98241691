package dev.clockwise.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests logging to an OS pipe that is full because nothing reads from it. */
@Timeout(60)
@Tag("long")
class FullPipeTest {

    private static final Logger LOG = LoggerFactory.getLogger("dev.clockwise.test");
    private static final int EVENTS = 4000;

    private final Pipe pipe;
    private final AtomicLong clock = new AtomicLong();
    private final Logs logs;

    FullPipeTest() throws IOException {
        pipe = Pipe.open();
        logs = Logs.start(
                new PrintStream(Channels.newOutputStream(pipe.sink()), true, UTF_8), LogFormat.TEXT, clock::get);
    }

    @AfterEach
    void close() throws IOException {
        pipe.source().close();
        pipe.sink().close();
        logs.close();
    }

    private void flood() {
        for (int i = 0; i < EVENTS; i++) {
            // Start a new window for each event, so that the rate limiter suppresses nothing.
            clock.addAndGet(LogRateLimiter.WINDOW.toNanos());
            LOG.info("{} event {}", "x".repeat(1000), i);
        }
    }

    @Test
    void eachLineIsWrittenOrCountedInItsPlace() throws IOException {
        flood();
        BufferedReader reader = new BufferedReader(Channels.newReader(pipe.source(), UTF_8));
        int writtenLines = 0;
        int droppedLines = 0;
        while (writtenLines + droppedLines < EVENTS) {
            String line = reader.readLine();
            if (line.contains("log lines were dropped")) {
                droppedLines += Integer.parseInt(line.split(" ", -1)[2]);
            } else {
                assertThat(line).endsWith(" event " + (writtenLines + droppedLines));
                writtenLines++;
            }
        }
        assertThat(droppedLines).isPositive().isEqualTo(EVENTS - writtenLines);
        LOG.info("goes on");
        assertThat(reader.readLine()).endsWith("goes on");
    }

    @Test
    void closeDoesNotBlockOnAFullPipe() {
        flood();
        logs.close();
    }
}
