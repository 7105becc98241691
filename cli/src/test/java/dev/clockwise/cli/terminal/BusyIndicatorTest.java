package dev.clockwise.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BusyIndicatorTest {

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<Runnable> scheduledTasks = new ArrayList<>();

    private Terminal terminal(boolean isTerminal) {
        return new Terminal(
                new StandardInput(InputStream.nullInputStream()),
                new Output(OutputStream.nullOutputStream()),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false,
                false,
                isTerminal,
                100,
                () -> 0,
                (nanoseconds, task) -> {
                    assertThat(nanoseconds).isEqualTo(1_000_000_000L);
                    scheduledTasks.add(task);
                    return () -> {};
                });
    }

    private String stderrText() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void labelAppearsAfterASecondAndIsErased() {
        int result = BusyIndicator.run(terminal(true), "building", () -> {
            assertThat(stderrText()).isEmpty();
            scheduledTasks.forEach(Runnable::run);
            assertThat(stderrText()).isEqualTo("building…");
            return 7;
        });
        assertThat(result).isEqualTo(7);
        assertThat(stderrText()).isEqualTo("building…\r\u001b[K");
    }

    @Test
    void printsNothingWithoutATerminal() {
        int result = BusyIndicator.run(terminal(false), "building", () -> {
            scheduledTasks.forEach(Runnable::run);
            return 7;
        });
        assertThat(result).isEqualTo(7);
        assertThat(stderrText()).isEmpty();
    }

    @Test
    void labelIsNotShownAfterCompletion() {
        assertThatThrownBy(() -> BusyIndicator.run(terminal(true), "building", () -> {
                    throw new CliException("no");
                }))
                .hasMessage("no");
        scheduledTasks.forEach(Runnable::run);
        assertThat(stderrText()).isEmpty();
    }
}
