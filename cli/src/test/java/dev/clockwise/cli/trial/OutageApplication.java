package dev.clockwise.cli.trial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A producer and its workers, which nothing restarts. A published message counts as a job. One thread may enqueue while
 * another inspects the results.
 */
final class OutageApplication {
    /** From the worst to the best. */
    enum Outcome {
        EXITS,
        STALLS,
        LOSES_JOBS,
        SURVIVES
    }

    final OutageFramework framework;

    private final ChildProcess producer;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<Path> jobLogs = new ArrayList<>();
    private final AtomicInteger nextJob = new AtomicInteger();
    private final NavigableSet<Integer> accepted = new ConcurrentSkipListSet<>();
    private final Set<String> enqueueErrors = new ConcurrentSkipListSet<>();

    OutageApplication(OutageFramework framework, Deployment deployment, int port) throws Exception {
        this.framework = framework;
        for (int i = 0; i < framework.workers; i++) {
            Path jobLog = Files.createFile(deployment.file(framework + "-" + i + ".jobs"));
            jobLogs.add(jobLog);
            processes.add(deployment.register(ApplicationScripts.start(framework.script, port, jobLog, "work")));
        }
        producer = deployment.register(ApplicationScripts.start(framework.script, port, jobLogs.get(0)));
        processes.add(producer);
    }

    /** Offers the next job once, and waits for the producer's answer. */
    void enqueue() throws InterruptedException {
        int job = nextJob.getAndIncrement();
        try {
            var error = ApplicationScripts.request(producer, "enqueue " + job);
            if (error.isNull()) {
                accepted.add(job);
            } else {
                enqueueErrors.add(error.asString());
            }
        } catch (IOException | AssertionError producerHasExited) {
            enqueueErrors.add("the producer has exited");
        }
    }

    int nextJob() {
        return nextJob.get();
    }

    Set<String> enqueueErrors() {
        return enqueueErrors;
    }

    /** The application has survived once every worker has run this job or a later one, and no earlier job is missing. */
    Outcome outcomeAt(int job) throws IOException {
        if (!processes.stream().allMatch(ChildProcess::isAlive)) {
            return Outcome.EXITS;
        }
        for (Path jobLog : jobLogs) {
            if (readJobs(jobLog).stream().allMatch(id -> id < job)) {
                return Outcome.STALLS;
            }
        }
        return missingJobsBefore(job).isEmpty() ? Outcome.SURVIVES : Outcome.LOSES_JOBS;
    }

    /** Returns the accepted jobs of a queue that have not run. */
    Set<Integer> missingJobsBefore(int job) throws IOException {
        Set<Integer> missing = new TreeSet<>(framework.isQueue() ? accepted.headSet(job) : Set.of());
        for (Path jobLog : jobLogs) {
            readJobs(jobLog).forEach(missing::remove);
        }
        return missing;
    }

    private static Collection<Integer> readJobs(Path jobLog) throws IOException {
        return Files.readAllLines(jobLog).stream().map(Integer::valueOf).toList();
    }

    /** Describes the state of the application, for failure messages. */
    String describeAt(int job) throws IOException {
        return "%s %s at job %d. Missing jobs: %s. Enqueue errors: %s.%n%s%n"
                .formatted(framework, outcomeAt(job), job, missingJobsBefore(job), enqueueErrors, processes);
    }
}
