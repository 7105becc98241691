package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Publishes numbered messages through all routers in turn, and checks that channel, pattern, shard and keyspace subscribers of each router receive every one exactly once. */
final class PubSubWorkload implements AutoCloseable {
    private final List<TestClient> clients = new ArrayList<>();
    private final CompletableFuture<Void> done;
    private final Consumer<String> onKeyWritten;
    private volatile boolean stopped;

    PubSubWorkload(List<Integer> ports, Consumer<String> onKeyWritten) throws IOException {
        this.onKeyWritten = onKeyWritten;
        for (int port : ports) {
            TestClient client = RespCalls.connect(port);
            clients.add(client);
        }
        List<TestClient> subscribers = new ArrayList<>();
        for (int port : ports) {
            for (String subscribe : List.of(
                    "SUBSCRIBE news", "PSUBSCRIBE new*", "SSUBSCRIBE shard", "PSUBSCRIBE __keyspace@0__:notified:*")) {
                TestClient subscriber = new TestClient(port);
                subscriber.call(subscribe);
                subscribers.add(subscriber);
            }
        }
        List<TestClient> publishers = List.copyOf(clients);
        clients.addAll(subscribers);
        done = CompletableFuture.runAsync(
                () -> run(publishers, subscribers), task -> new Thread(task, "pubsub-traffic").start());
    }

    private void run(List<TestClient> publishers, List<TestClient> subscribers) {
        try {
            for (int number = 0; !stopped; number++) {
                TestClient publisher = publishers.get(number % publishers.size());
                String name = "notified:" + number;
                for (String command : List.of("PUBLISH news " + name, "SPUBLISH shard " + name, "SET " + name + " v")) {
                    assertThat(publisher.call(command)).doesNotStartWith("-");
                }
                for (TestClient subscriber : subscribers) {
                    assertThat(RespCalls.readReply(subscriber)).contains(name + "\r\n");
                }
                onKeyWritten.accept(name);
                LockSupport.parkNanos(2_000_000);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops publishing, and fails if a message was lost or repeated. */
    @Override
    public void close() throws IOException {
        stopped = true;
        try {
            done.join();
        } finally {
            for (TestClient client : clients) {
                client.close();
            }
        }
    }
}
