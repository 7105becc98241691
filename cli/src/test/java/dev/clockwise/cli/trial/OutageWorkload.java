package dev.clockwise.cli.trial;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.trial.OutageApplication.Outcome;
import dev.clockwise.testkit.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Sends a slow stream of jobs to several applications, and records the worst outcome of each. */
final class OutageWorkload implements AutoCloseable {
    private static final long MILLIS_BETWEEN_JOBS = 250;

    /** Covers the longest backoff of a worker, and the minute in which Bull retries a stalled job. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

    private final List<OutageApplication> applications = new ArrayList<>();
    private final Map<OutageFramework, Outcome> outcomes = new EnumMap<>(OutageFramework.class);
    private final StringBuilder failures = new StringBuilder();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Producers hold the read lock while they enqueue, so the write lock pauses them. */
    private final ReadWriteLock traffic = new ReentrantReadWriteLock(true);

    /** Starts the applications, and waits until all of them work. */
    void start(List<OutageFramework> frameworks, Deployment deployment, int port) throws Exception {
        for (OutageFramework framework : frameworks) {
            OutageApplication application = new OutageApplication(framework, deployment, port);
            applications.add(application);
            var unused = threads.submit(() -> produce(application));
        }
        awaitOutcomes();
        assertThat(outcomes.values()).as("before the event: %s", this).containsOnly(Outcome.SURVIVES);
    }

    private Void produce(OutageApplication application) throws InterruptedException {
        while (true) {
            traffic.readLock().lockInterruptibly();
            try {
                application.enqueue();
            } finally {
                traffic.readLock().unlock();
            }
            Thread.sleep(MILLIS_BETWEEN_JOBS);
        }
    }

    /**
     * Runs the start of an outage at a moment when all workers wait for a job at the given server. A crash during a job ends
     * an RQ worker on any Redis, so the outcome at an arbitrary moment would depend on a race.
     */
    void runWhileIdle(RedisServer server, Runnable crash) {
        int blocked = applications.stream()
                .mapToInt(application -> application.framework.blockedConnections)
                .sum();
        traffic.writeLock().lock();
        try {
            for (OutageApplication application : applications) {
                eventually(() -> assertThat(application.missingJobsBefore(application.nextJob()))
                        .isEmpty());
            }
            eventually(() -> assertThat(server.call("INFO clients")).contains("blocked_clients:" + blocked + "\r\n"));
            crash.run();
        } finally {
            traffic.writeLock().unlock();
        }
    }

    /** Waits until each application has exited, or has run new jobs and all earlier ones. Records the state at the timeout. */
    void awaitOutcomes() throws IOException, InterruptedException {
        Map<OutageApplication, Integer> firstNewJobs = new LinkedHashMap<>();
        applications.forEach(application -> firstNewJobs.put(application, application.nextJob()));
        Instant deadline = Instant.now().plus(RECOVERY_TIMEOUT);
        for (Map.Entry<OutageApplication, Integer> entry : firstNewJobs.entrySet()) {
            while (isPending(entry.getKey().outcomeAt(entry.getValue()))
                    && Instant.now().isBefore(deadline)) {
                Thread.sleep(MILLIS_BETWEEN_JOBS);
            }
        }
        for (Map.Entry<OutageApplication, Integer> entry : firstNewJobs.entrySet()) {
            Outcome outcome = entry.getKey().outcomeAt(entry.getValue());
            outcomes.merge(entry.getKey().framework, outcome, (one, other) -> Collections.min(List.of(one, other)));
            if (outcome != Outcome.SURVIVES) {
                failures.append(entry.getKey().describeAt(entry.getValue()));
            }
        }
    }

    private static boolean isPending(Outcome outcome) {
        return outcome == Outcome.STALLS || outcome == Outcome.LOSES_JOBS;
    }

    Map<OutageFramework, Outcome> outcomes() {
        return outcomes;
    }

    List<String> enqueueErrors() {
        return applications.stream()
                .flatMap(application -> application.enqueueErrors().stream())
                .toList();
    }

    /** Describes the applications that have not survived. */
    @Override
    public String toString() {
        return outcomes + "\n" + failures;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
