package dev.clockwise.cli.trial;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Clients that send pipelines and blocking pops through one router, and check every reply. They run from construction
 * until {@link #close}. The workloads of all routers share one {@link KeyspaceModel}, so a write through one router is
 * checked by reads through the others.
 */
final class ModelWorkload implements AutoCloseable {

    private static final int PIPELINE_WORKERS = 2;
    private static final int KEYS_PER_PIPELINE = 24;
    private static final int BLOCKED_CLIENTS = 8;
    private static final long PAUSE_NANOS = 20_000_000;
    private static final long MAX_CATCH_UP_NANOS = 1_000_000_000;

    private final KeyspaceModel model;
    private final int port;
    private final List<Worker> workers = new ArrayList<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final AtomicLong commandCount = new AtomicLong();
    private final long startNanos = System.nanoTime();
    private long endNanos;
    private volatile boolean stopped;

    ModelWorkload(KeyspaceModel model, int port, int commandsPerSecond) {
        this.model = model;
        this.port = port;
        for (int i = 0; i < PIPELINE_WORKERS; i++) {
            workers.add(new PipelineWorker(PIPELINE_WORKERS * 1_000_000_000L / commandsPerSecond));
        }
        workers.add(new BlockingPopWorker());
        workers.forEach(Thread::start);
    }

    /** Returns the first ten incorrect replies or client failures. These are bugs, even while a fault is active. */
    List<String> violations() {
        return violations.stream().limit(10).toList();
    }

    /** Returns the error replies and connection failures, which are acceptable during a fault. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    long commandCount() {
        return commandCount.get();
    }

    /** Returns the average rate of completed commands. Call {@link #close} first. */
    long commandsPerSecond() {
        return commandCount.get() * 1_000_000_000 / (endNanos - startNanos);
    }

    /** Waits until every worker has completed three more rounds without errors, or a violation is found. */
    static void awaitProgress(List<ModelWorkload> workloads) {
        Map<Worker, Long> targetRounds = new HashMap<>();
        workloads.forEach(workload ->
                workload.workers.forEach(worker -> targetRounds.put(worker, worker.successfulRounds.get() + 3)));
        ChildProcess.waitUntil(
                "all workers make progress",
                () -> workloads.stream().anyMatch(workload -> !workload.violations.isEmpty())
                        || targetRounds.entrySet().stream()
                                .allMatch(target ->
                                        target.getKey().successfulRounds.get() >= target.getValue()));
    }

    private abstract class Worker extends Thread {
        final AtomicLong successfulRounds = new AtomicLong();

        /** Runs until the workload stops. After an I/O error, it is called again with a new connection. */
        abstract void runRounds(TestClient client) throws IOException;

        @Override
        public void run() {
            while (!stopped) {
                try (TestClient client = RespCalls.connect(port)) {
                    runRounds(client);
                } catch (SocketTimeoutException | RuntimeException e) {
                    violations.add(getClass().getSimpleName() + ": " + e);
                    return;
                } catch (IOException e) {
                    errors.add(e.toString());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private record PendingOperation(ModelKey key, KeyOperation operation) {}

    /** Sends pipelines of random operations at a fixed rate. */
    private final class PipelineWorker extends Worker {
        private final SplittableRandom random = new SplittableRandom();
        private final long nanosPerCommand;

        PipelineWorker(long nanosPerCommand) {
            this.nanosPerCommand = nanosPerCommand;
        }

        @Override
        void runRounds(TestClient client) throws IOException {
            long nextSendNanos = System.nanoTime();
            while (!stopped) {
                nextSendNanos = Math.max(
                        nextSendNanos + runRound(client) * nanosPerCommand, System.nanoTime() - MAX_CATCH_UP_NANOS);
                LockSupport.parkNanos(nextSendNanos - System.nanoTime());
            }
        }

        private int runRound(TestClient client) throws IOException {
            List<ModelKey> keys = Stream.generate(() -> model.acquireRandomKey(random))
                    .limit(KEYS_PER_PIPELINE)
                    .toList();
            Deque<PendingOperation> inFlight = new ArrayDeque<>();
            keys.forEach(key -> model.nextOperations(key, random)
                    .forEach(operation -> inFlight.add(new PendingOperation(key, operation))));
            List<String> commands = inFlight.stream()
                    .flatMap(pending -> pending.operation().commands().stream())
                    .toList();
            try {
                RespCalls.sendAll(client, commands);
                boolean succeeded = true;
                for (; !inFlight.isEmpty(); inFlight.remove()) {
                    succeeded &= readAndCheckReplies(client, inFlight.element());
                }
                successfulRounds.addAndGet(succeeded ? 1 : 0);
                commandCount.addAndGet(commands.size());
                return commands.size();
            } finally {
                inFlight.forEach(pending -> pending.key()
                        .checkReply(pending.operation(), ModelKey.OUTCOME_UNKNOWN)
                        .ifPresent(violations::add));
                keys.forEach(ModelKey::release);
            }
        }

        /** Checks an operation's last reply against the model. Returns false if that reply is an error. */
        private boolean readAndCheckReplies(TestClient client, PendingOperation pending) throws IOException {
            String reply = "";
            for (String command : pending.operation().commands()) {
                reply = RespCalls.readReply(client);
                if (reply.startsWith("-")) {
                    errors.add(command + ": " + reply.strip());
                }
            }
            pending.key().checkReply(pending.operation(), reply).ifPresent(violations::add);
            return !reply.startsWith("-");
        }
    }

    private record BlockedClient(TestClient client, String key) {}

    /** Keeps several connections blocked in BLPOP, each on a new key. Each round unblocks the oldest with a push. */
    private final class BlockingPopWorker extends Worker {
        private final Deque<BlockedClient> blockedClients = new ArrayDeque<>();

        @Override
        void runRounds(TestClient pusher) throws IOException {
            try {
                while (blockedClients.size() < BLOCKED_CLIENTS) {
                    block(RespCalls.connect(port));
                }
                while (!stopped) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                    unblock(pusher, blockedClients.element());
                    block(blockedClients.remove().client());
                    successfulRounds.incrementAndGet();
                    commandCount.addAndGet(2);
                }
            } finally {
                while (!blockedClients.isEmpty()) {
                    model.allowExtraKey(blockedClients.element().key());
                    blockedClients.remove().client().close();
                }
            }
        }

        private void block(TestClient client) throws IOException {
            blockedClients.add(new BlockedClient(client, "queue:" + model.newItem()));
            client.send("BLPOP", blockedClients.getLast().key(), "0");
        }

        private void unblock(TestClient pusher, BlockedClient blocked) throws IOException {
            expect("RPUSH " + blocked.key(), pusher.call("RPUSH " + blocked.key() + " item"), List.of("1"));
            expect("BLPOP " + blocked.key(), RespCalls.readReply(blocked.client()), List.of(blocked.key(), "item"));
        }

        private void expect(String command, String reply, List<String> expected) throws IOException {
            if (reply.startsWith("-")) {
                throw new IOException(command + ": " + reply.strip());
            }
            if (!RespCalls.flatten(reply).equals(expected)) {
                violations.add(command + " returned " + RespCalls.flatten(reply) + " instead of " + expected);
            }
        }
    }

    @Override
    public void close() {
        stopped = true;
        endNanos = System.nanoTime();
        ChildProcess.waitUntil(
                "all workers have stopped", () -> workers.stream().noneMatch(Thread::isAlive));
    }
}
