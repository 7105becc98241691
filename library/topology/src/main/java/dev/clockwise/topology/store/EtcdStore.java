package dev.clockwise.topology.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A document under a key of etcd, with its history entries under longer keys. The stamp is the key's {@code mod_revision}.
 * A watch always begins at the present, and the document is read after that. So compaction cannot harm it.
 */
public final class EtcdStore extends EnsembleStore {

    private static final int USUAL_PORT = 2379;

    private final EtcdGateway gateway;
    private volatile @Nullable Events events;

    /** The stamp at the last check. A watch that has not notified of it by the next check is silent. */
    private long checked;

    private EtcdStore(StoreAddress address) {
        super(address);
        gateway = new EtcdGateway(address);
    }

    public static Store open(String name) {
        return new EtcdStore(StoreAddress.parse(name, USUAL_PORT));
    }

    @Override
    Optional<Content> tryRead(String path) throws IOException, InterruptedException {
        return content(gateway.call("kv/range", "{" + key(path) + "}"));
    }

    private static Optional<Content> content(EtcdAnswer answer) {
        long stamp = answer.number("mod_revision");
        return stamp == 0
                ? Optional.empty()
                : Optional.of(new Content(Base64.getDecoder().decode(answer.text("value")), stamp));
    }

    @Override
    List<String> tryList() throws IOException, InterruptedException {
        String folder = address.path() + "/";
        String end = field("range_end", (folder + ENTRY + ":").getBytes(UTF_8)); // The colon follows the digits.
        return gateway
                .call("kv/range", "{\"keys_only\":true," + key(folder + ENTRY) + "," + end + "}")
                .all("key")
                .stream()
                .map(key -> new String(Base64.getDecoder().decode(key), UTF_8).substring(folder.length()))
                .toList();
    }

    @Override
    boolean tryReplace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped)
            throws IOException, InterruptedException {
        String unchanged = "{\"target\":\"MOD\",\"result\":\"EQUAL\"," + key(address.path()) + ",\"mod_revision\":"
                + (expected == null ? "0" : expected.stamp()) + "}";
        StringJoiner steps = new StringJoiner(",").add(put(address.path(), document));
        added.forEach((version, entry) -> steps.add(put(entryPath(version), entry)));
        dropped.forEach(version -> steps.add("{\"request_delete_range\":{" + key(entryPath(version)) + "}}"));
        return gateway.call("kv/txn", "{\"compare\":[" + unchanged + "],\"success\":[" + steps + "]}")
                .text("succeeded")
                .equals("true");
    }

    /** etcd checks the rights for all steps before it compares. No revision is negative. */
    @Override
    boolean tryRights() throws IOException, InterruptedException {
        String never = "{\"target\":\"MOD\",\"result\":\"LESS\"," + key(address.path()) + ",\"mod_revision\":0}";
        String steps = put(address.path(), new byte[0]) + "," + put(entryPath(0), new byte[0]);
        try {
            gateway.call("kv/txn", "{\"compare\":[" + never + "],\"success\":[" + steps + "]}");
            return true;
        } catch (StoreException refused) {
            return false;
        }
    }

    private static String put(String path, byte[] value) {
        return "{\"request_put\":{" + key(path) + "," + field("value", value) + "}}";
    }

    private static String key(String path) {
        return field("key", path.getBytes(UTF_8));
    }

    private static String field(String name, byte[] value) {
        return "\"" + name + "\":\"" + Base64.getEncoder().encodeToString(value) + "\"";
    }

    @Override
    long tryWatch(Watcher watcher) throws IOException, InterruptedException {
        long stamp = gateway.call("kv/range", "{\"keys_only\":true," + key(address.path()) + "}")
                .number("mod_revision");
        Events old = events;
        if (old == null || old.member != gateway.member() || old.heard < checked) {
            disconnect();
            Events fresh = new Events(watcher, gateway.member());
            fresh.connection = gateway.stream("watch", "{\"create_request\":{" + key(address.path()) + "}}", fresh);
            events = fresh;
        }
        checked = stamp;
        return stamp;
    }

    @Override
    void disconnect() {
        Events last = events;
        if (last != null && last.connection != null) {
            last.connection.cancel(true);
        }
    }

    /** The lines of one watch. The first says that the watch has begun. */
    private static final class Events implements Flow.Subscriber<String> {

        private static final long NOT_RUNNING = -1;

        private final Watcher watcher;
        private final int member;
        private @Nullable Future<?> connection;

        /** The revision of the last line. */
        private volatile long heard = NOT_RUNNING;

        Events(Watcher watcher, int member) {
            this.watcher = watcher;
            this.member = member;
        }

        @Override
        public void onSubscribe(Flow.Subscription lines) {
            lines.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(String line) {
            EtcdAnswer answer = EtcdAnswer.parse(line);
            heard = answer.text("canceled").equals("true") ? NOT_RUNNING : answer.number("revision");
            boolean oneWrite = answer.all("mod_revision").size() == 1
                    && answer.all("value").size() == 1;
            if (oneWrite) {
                content(answer).ifPresent(watcher::onWritten);
            } else {
                watcher.onChange();
            }
        }

        @Override
        public void onError(Throwable broken) {
            heard = NOT_RUNNING;
        }

        @Override
        public void onComplete() {
            heard = NOT_RUNNING;
        }
    }
}
