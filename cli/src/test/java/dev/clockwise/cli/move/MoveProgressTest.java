package dev.clockwise.cli.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.value.BigKey;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MoveProgressTest {

    /** Simulates six seconds of copying while standard error is blocked, and returns the eventual output. */
    private static String progressOutput(boolean isTerminal, BigKey... bigKeysFound) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        AtomicLong clock = new AtomicLong();
        Terminal terminal = new Terminal(
                new StandardInput(InputStream.nullInputStream()),
                new Output(OutputStream.nullOutputStream()),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                isTerminal,
                isTerminal,
                isTerminal,
                80,
                clock::get,
                (nanos, task) -> () -> {});
        try (MoveProgress progress = new MoveProgress(terminal, List.of(bigKey("named")), 10_000_000)) {
            // Holding the stream's monitor blocks writes from other threads.
            synchronized (err) {
                progress.onStep(Step.COPY);
                List.of(bigKeysFound).forEach(progress::onBigKey);
                for (long second = 1; second <= 6; second++) {
                    clock.set(second * 1_000_000_000);
                    progress.onCopyProgress(new CopyProgress(
                            second * 1_000_000,
                            second << 30,
                            second * 1_500_000, // the scan's own estimate, which is not shown
                            3,
                            Duration.ofMinutes(10),
                            Duration.ofMinutes(25),
                            0));
                }
                progress.onStep(Step.HOLD);
                assertThat(err.size())
                        .as("the move's own thread has not printed")
                        .isZero();
            }
        }
        return err.toString(StandardCharsets.UTF_8);
    }

    private static BigKey bigKey(String name) {
        return new BigKey(name.getBytes(StandardCharsets.UTF_8), "hash", 1_000_000, 0);
    }

    @Test
    void bigKeyMissedByPreflightIsReportedOnce() {
        // The estimate is 3 microseconds for each of the 1,000,000 elements.
        assertThat(progressOutput(false, bigKey("named"), bigKey("missed"), bigKey("missed")))
                .containsOnlyOnce("big key")
                .contains("big key missed", "about 3.0 s");
    }

    @Test
    void aPipeGetsFewWholeLines() {
        assertThat(progressOutput(false).lines())
                .containsExactly(
                        "copying keys while the old owners keep serving",
                        "  5,000,000 of 10,000,000 keys, 5 GiB, 10 min to 25 min left",
                        "switching the routers");
    }

    @Test
    void aTerminalRewritesOneLineThatFits() {
        assertThat(progressOutput(true))
                .contains(
                        "\r\u001b[K  ██████···· 6,000,000 of 10,000,000 keys, 6 GiB, 10 min to 25 min left\r\u001b[Kswitching");
    }
}
