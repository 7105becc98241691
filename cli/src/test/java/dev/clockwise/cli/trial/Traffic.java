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

/** The clients of one router. They take their keys from a model, so each key is seen through all routers. */
final class Traffic implements AutoCloseable {

    private static final int PIPELINES = 2;
    private static final int KEYS_A_PIPELINE = 24;
    private static final int WAITERS = 8;
    private static final long REST_NANOS = 20_000_000;
    private static final long CATCH_UP_NANOS = 1_000_000_000;

    private final Model model;
    private final int port;
    private final List<Client> clients = new ArrayList<>();
    private final Queue<String> wrongs = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final AtomicLong commands = new AtomicLong();
    private final long begin = System.nanoTime();
    private long end;
    private volatile boolean over;

    Traffic(Model model, int port, int commandsASecond) {
        this.model = model;
        this.port = port;
        for (int i = 0; i < PIPELINES; i++) {
            clients.add(new Pipeline(PIPELINES * 1_000_000_000L / commandsASecond));
        }
        clients.add(new Handover());
        clients.forEach(Thread::start);
    }

    /** Replies that must never come, whatever breaks. */
    List<String> wrongs() {
        return wrongs.stream().limit(10).toList();
    }

    /** Errors and broken connections. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    long commands() {
        return commands.get();
    }

    /** How many were answered, from the start to the close. */
    long commandsASecond() {
        return commands.get() * 1_000_000_000 / (end - begin);
    }

    /** Waits until each client has had some turns without an error, or until something is wrong. */
    static void awaitService(List<Traffic> all) {
        Map<Client, Long> aims = new HashMap<>();
        all.forEach(traffic -> traffic.clients.forEach(client -> aims.put(client, client.goodTurns.get() + 3)));
        Program.until(
                "all clients are served",
                () -> all.stream().anyMatch(traffic -> !traffic.wrongs.isEmpty())
                        || aims.entrySet().stream()
                                .allMatch(aim -> aim.getKey().goodTurns.get() >= aim.getValue()));
    }

    private abstract class Client extends Thread {
        final AtomicLong goodTurns = new AtomicLong();

        /** Works until the traffic is over. After a failure it is called again with a new connection. */
        abstract void work(TestClient talk) throws IOException;

        @Override
        public void run() {
            while (!over) {
                try (TestClient talk = Replies.connect(port)) {
                    work(talk);
                } catch (SocketTimeoutException | RuntimeException e) {
                    wrongs.add(getClass().getSimpleName() + ": " + e);
                    return;
                } catch (IOException e) {
                    errors.add(e.toString());
                    LockSupport.parkNanos(REST_NANOS);
                }
            }
        }
    }

    private record Sent(Key key, Action action) {}

    /** Sends commands on many keys at once. */
    private final class Pipeline extends Client {
        private final SplittableRandom random = new SplittableRandom();
        private final long nanosACommand;

        Pipeline(long nanosACommand) {
            this.nanosACommand = nanosACommand;
        }

        @Override
        void work(TestClient talk) throws IOException {
            long due = System.nanoTime();
            while (!over) {
                due = Math.max(due + turn(talk) * nanosACommand, System.nanoTime() - CATCH_UP_NANOS);
                LockSupport.parkNanos(due - System.nanoTime());
            }
        }

        private int turn(TestClient talk) throws IOException {
            List<Key> keys = Stream.generate(() -> model.take(random))
                    .limit(KEYS_A_PIPELINE)
                    .toList();
            Deque<Sent> open = new ArrayDeque<>();
            keys.forEach(key -> model.actions(key, random).forEach(action -> open.add(new Sent(key, action))));
            List<String> lines = open.stream()
                    .flatMap(sent -> sent.action().lines().stream())
                    .toList();
            try {
                Replies.request(talk, lines);
                boolean good = true;
                for (; !open.isEmpty(); open.remove()) {
                    good &= check(talk, open.element());
                }
                goodTurns.addAndGet(good ? 1 : 0);
                commands.addAndGet(lines.size());
                return lines.size();
            } finally {
                open.forEach(
                        sent -> sent.key().judge(sent.action(), Key.UNKNOWN).ifPresent(wrongs::add));
                keys.forEach(Key::giveBack);
            }
        }

        /** False if the reply is an error. */
        private boolean check(TestClient talk, Sent sent) throws IOException {
            String reply = "";
            for (String line : sent.action().lines()) {
                reply = Replies.next(talk);
                if (reply.startsWith("-")) {
                    errors.add(line + ": " + reply.strip());
                }
            }
            sent.key().judge(sent.action(), reply).ifPresent(wrongs::add);
            return !reply.startsWith("-");
        }
    }

    private record Waiter(TestClient talk, String key) {}

    /** Keeps connections blocked in BLPOP, each on a new key. It wakes the one that has waited longest. */
    private final class Handover extends Client {
        private final Deque<Waiter> waiters = new ArrayDeque<>();

        @Override
        void work(TestClient pusher) throws IOException {
            try {
                while (waiters.size() < WAITERS) {
                    block(Replies.connect(port));
                }
                while (!over) {
                    LockSupport.parkNanos(REST_NANOS);
                    wake(pusher, waiters.element());
                    block(waiters.remove().talk());
                    goodTurns.incrementAndGet();
                    commands.addAndGet(2);
                }
            } finally {
                while (!waiters.isEmpty()) {
                    model.mayRemain(waiters.element().key());
                    waiters.remove().talk().close();
                }
            }
        }

        private void block(TestClient talk) throws IOException {
            waiters.add(new Waiter(talk, "queue:" + model.newItem()));
            talk.send("BLPOP", waiters.getLast().key(), "0");
        }

        private void wake(TestClient pusher, Waiter waiter) throws IOException {
            expect("RPUSH " + waiter.key(), pusher.call("RPUSH " + waiter.key() + " item"), List.of("1"));
            expect("BLPOP " + waiter.key(), Replies.next(waiter.talk()), List.of(waiter.key(), "item"));
        }

        private void expect(String command, String reply, List<String> expected) throws IOException {
            if (reply.startsWith("-")) {
                throw new IOException(command + ": " + reply.strip());
            }
            if (!Replies.flat(reply).equals(expected)) {
                wrongs.add(command + " gave " + Replies.flat(reply) + ", and not " + expected);
            }
        }
    }

    @Override
    public void close() {
        over = true;
        end = System.nanoTime();
        Program.until("the clients end", () -> clients.stream().noneMatch(Thread::isAlive));
    }
}
