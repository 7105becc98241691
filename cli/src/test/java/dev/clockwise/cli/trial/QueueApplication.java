package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A job queue, whose jobs must each run once. Its script serves {@code enqueue ID}, and a second process runs it with
 * the argument "work" as the worker.
 */
final class QueueApplication extends Application {
    private static final Pattern ERROR = Pattern.compile("(?i)error|exception|traceback|could not");

    private @Nullable ChildProcess worker;
    private int enqueued;

    QueueApplication(Path directory, String script) throws IOException {
        super(directory, script);
        Files.createFile(jobLog());
    }

    @Override
    void start(int port) throws Exception {
        super.start(port);
        worker = startScript(port, "work");
    }

    @Override
    void runRound() throws Exception {
        checkWorker();
        enqueue();
    }

    @Override
    void verify() {
        List<String> expected =
                IntStream.range(0, enqueued).mapToObj(Integer::toString).toList();
        await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .failFast(this::checkWorker)
                .untilAsserted(() -> assertThat(Files.readAllLines(jobLog()))
                        .as("the jobs that %s ran", this)
                        .containsExactlyInAnyOrderElementsOf(expected));
        checkWorker();
    }

    /** Stops the worker gracefully, and leaves a job in the queue for the next one. */
    @Override
    void stop() throws Exception {
        ChildProcess process = requireNonNull(worker);
        process.signal("TERM");
        process.awaitSuccess();
        checkLog(process);
        enqueue();
        super.stop();
    }

    private void enqueue() throws Exception {
        assertThat(request("enqueue " + enqueued++)).as("the error of %s", this).hasToString("null");
        checkLog(client());
    }

    private void checkWorker() {
        ChildProcess process = requireNonNull(worker);
        assertThat(process.isAlive()).as("the worker %s", process).isTrue();
        checkLog(process);
    }

    /** The frameworks log some failed commands and continue. */
    private void checkLog(ChildProcess process) {
        assertThat(process.output().stream().filter(ERROR.asPredicate()))
                .as("errors in the log of %s", this)
                .isEmpty();
    }
}
