package dev.clockwise.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ByteProgressTest {

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private long nowNanos = 1;

    /** Simulates reading 60 MB in six equal blocks, and returns what was written to standard error. */
    private String progressOutput(boolean stderrIsTerminal, double secondsPerBlock) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream error = new PrintStream(err, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(
                new StandardInput(InputStream.nullInputStream()),
                new Output(OutputStream.nullOutputStream()),
                error,
                false,
                false,
                stderrIsTerminal,
                100,
                () -> nowNanos,
                (nanoseconds, task) -> () -> {});
        try (ByteProgress progress = new ByteProgress(terminal, "reading keys", 60_000_000)) {
            for (int i = 0; i < 6; i++) {
                nowNanos += (long) (secondsPerBlock * NANOS_PER_SECOND);
                progress.advance(10_000_000);
            }
        }
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void printsNothingInTheFirstSecond() {
        assertThat(progressOutput(true, 0.15)).isEmpty();
        assertThat(progressOutput(false, 0.15)).isEmpty();
    }

    @Test
    void terminalLineIsUpdatedAndErased() {
        assertThat(progressOutput(true, 0.5))
                .isEqualTo("\rreading keys: 33 % of 57.2 MiB\u001b[K\rreading keys: 50 % of 57.2 MiB\u001b[K"
                        + "\rreading keys: 66 % of 57.2 MiB\u001b[K\rreading keys: 83 % of 57.2 MiB\u001b[K"
                        + "\rreading keys: 100 % of 57.2 MiB\u001b[K\r\u001b[K");
    }

    @Test
    void printsNothingWithoutATerminal() {
        assertThat(progressOutput(false, 4)).isEmpty();
    }
}
