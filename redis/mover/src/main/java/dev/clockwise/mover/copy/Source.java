package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.oneByOne;
import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.mover.copy.Steps.sideBySide;
import static dev.clockwise.wire.reply.Words.numberOf;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fleet.MovingKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** A source server. It has one batch under way, while the targets write the batch before. */
final class Source {
    private static final int SAMPLE = 64;
    private static final int SAMPLE_IN_HOLD = 4;

    /** What all sources of a copy share. {@code memory} is for each list of names. */
    record Shared(
            Nodes nodes,
            MovingKeys moving,
            Map<String, Target> targets,
            Throttle throttle,
            RateLimiter pace,
            Halt halt,
            long memory,
            Runnable progressed) {}

    private final Shared shared;
    private final String place;
    private final Server server;
    private final Changes changes;
    private final Scan scan;
    private final BatchSizer budget;
    private final Ledger ledger;
    private final Expiries expiries;
    private final BigKeys bigKeys;
    private final Map<Target, ClockGap> clocks = new LinkedHashMap<>();
    private final Deque<Key> queue = new ArrayDeque<>();
    private Sample sample = new Sample(SAMPLE);
    private CompletableFuture<Void> writing = done();
    private boolean cache;

    /** Whether a target has refused a DUMP of this server. */
    private boolean byElements;

    private int leastMicros;
    private int lastBatch = 16;
    private long size;
    private long found;
    private long bytes;

    Source(Shared shared, Node node) {
        this.shared = shared;
        this.place = MovingKeys.server(node);
        this.server = new Server(shared.nodes().line(node), shared.halt());
        this.changes = new Changes(shared.nodes(), node, shared.halt(), this::gives, shared.memory());
        this.scan = newScan();
        this.budget = newBudget();
        this.ledger = new Ledger(shared.memory());
        this.expiries = new Expiries(server, ledger);
        this.bigKeys = new BigKeys(this);
    }

    Scan newScan() {
        return new Scan(shared.nodes(), server, shared.throttle());
    }

    BatchSizer newBudget() {
        return new BatchSizer(shared.nodes(), server, shared.throttle());
    }

    /** Whether a key moves away from here. A stray key does not: its owner has the true value. */
    boolean gives(byte[] key) {
        return !shared.moving().toServer(key).equals(place)
                && shared.moving().fromServer(key).equals(place);
    }

    Target target(Key key) {
        Target target = shared.targets().get(shared.moving().toServer(key.bytes()));
        if (target == null) {
            throw new MoveException("no node of this move receives the key \"" + key + "\"");
        }
        return target;
    }

    ClockGap clock(Target target) {
        return Objects.requireNonNull(clocks.get(target));
    }

    /** Begins to track, and learns the server's size, policy and clock. */
    CompletableFuture<Void> open() {
        server.keepAlive(shared.nodes());
        return changes.track(shared.nodes())
                .thenCompose(on -> server.ask("DBSIZE").thenAcceptBoth(server.info("memory"), (keys, memory) -> {
                    size = numberOf(keys);
                    cache = memory.number("maxmemory") != 0
                            && memory.text("maxmemory_policy").startsWith("allkeys-");
                }))
                .thenCompose(known -> sideBySide(
                        shared.targets().values(),
                        target ->
                                ClockGap.between(server, target.server()).thenAccept(gap -> clocks.put(target, gap))));
    }

    /** The first pass. Changed keys wait until it is over, unless their list grows long. */
    CompletableFuture<Void> copyAll() {
        return repeatWhile(
                        scan::hasMore,
                        () -> scan.next(this::scanned).thenCompose(page -> {
                            shared.progressed().run();
                            return changes.isLong()
                                    ? copyChanged()
                                    : repeatWhile(() -> queue.size() >= lastBatch, this::copyBatch);
                        }))
                .thenCompose(over -> copyQueue());
    }

    private void scanned(byte[] key) {
        if (gives(key)) {
            found++;
            queue.add(new Key(key));
        }
    }

    /** Copies the small keys that are on the list now. */
    CompletableFuture<Void> copyChanged() {
        queue.addAll(changes.named());
        return copyQueue();
    }

    /** The same, but only if the list is long. */
    CompletableFuture<Void> shortenList() {
        return changes.isLong() ? copyChanged() : done();
    }

    private CompletableFuture<Void> copyQueue() {
        return repeatWhile(() -> !queue.isEmpty(), this::copyBatch)
                .thenCompose(over -> writing)
                .thenCompose(written -> queue.isEmpty() ? done() : copyQueue()); // refused keys have come back
    }

    private CompletableFuture<Void> copyBatch() {
        boolean elements = byElements;
        return spend(budget, micros -> strikeAndRead(micros, elements)).thenCompose(readings -> {
            CompletableFuture<Void> earlier = writing;
            long before = bytes;
            writing = store(readings, elements);
            long sent = bytes - before;
            return earlier.thenCompose(written -> pay(readings.size(), sent));
        });
    }

    private CompletableFuture<List<Reading>> strikeAndRead(int micros, boolean elements) {
        List<Key> keys =
                Reading.first(queue, shared.pace().allow(Math.min(Reading.keysIn(micros), 2 * lastBatch + 16)));
        keys.forEach(changes::strike);
        return elements ? Reading.elements(server, keys, micros) : Reading.values(server, keys, micros);
    }

    private CompletableFuture<Void> store(List<Reading> readings, boolean elements) {
        lastBatch = readings.size();
        Map<Target, List<Reading>> small = new LinkedHashMap<>();
        List<Key> shrunk = new ArrayList<>();
        for (Reading reading : readings) {
            queue.remove();
            changes.note(reading);
            ledger.note(reading);
            expiries.note(reading);
            sample.offer(reading);
            if (reading.big() != null) {
                bigKeys.found(reading.key(), reading.big());
            } else {
                if (bigKeys.forget(reading.key())) {
                    shrunk.add(reading.key());
                }
                small.computeIfAbsent(target(reading.key()), first -> new ArrayList<>())
                        .add(reading);
            }
        }
        // To overwrite a big copy would block the target. UNLINK frees it in the background.
        return CompletableFuture.allOf(
                sideBySide(shrunk, key -> target(key).server().ask("UNLINK", key)),
                sideBySide(small.entrySet(), batch -> writeSmall(batch.getKey(), batch.getValue(), elements)));
    }

    /** A key whose DUMP is refused is read again, by elements. If that was tried, it has none that can be carried. */
    private CompletableFuture<Void> writeSmall(Target target, List<Reading> readings, boolean elements) {
        return write(target, Target.commands(readings, clock(target).ahead()), refused -> {
            if (elements) {
                readings.stream()
                        .filter(each -> each.key().equals(refused))
                        .forEach(each -> target.refuse(refused, each.type()));
            }
            byElements = true;
            queue.add(refused);
        });
    }

    CompletableFuture<Void> write(Target target, List<byte[][]> commands, Consumer<Key> refusedDump) {
        long before = bytes;
        for (byte[][] words : commands) {
            for (byte[] each : words) {
                bytes += each.length;
            }
        }
        return target.write(commands, bytes - before, refusedDump);
    }

    /** Reports work that was done, and waits for the throttle. */
    CompletableFuture<Void> pay(long keys, long sent) {
        shared.progressed().run();
        return shared.pace().after(keys, sent);
    }

    /** Sends a batch by a budget, or a larger one in a hurry. */
    <T> CompletableFuture<T> spend(BatchSizer by, IntFunction<CompletableFuture<T>> batch) {
        return leastMicros > by.size() ? batch.apply(leastMicros) : by.spend(batch);
    }

    /** From now on batches have at least this size; 0 ends the hurry. */
    void hurry(int micros) {
        leastMicros = micros;
    }

    /** Completes the list of changes. The result is the number of streams that had to be doubted. */
    CompletableFuture<Integer> completeList() {
        return changes.ping()
                .thenCombine(changes.doubtfulStreams(), (pong, streams) -> streams)
                .thenCompose(streams -> oneByOne(streams, bigKeys::doubtGroups).thenApply(over -> streams.size()));
    }

    /** Puts the keys on the list whose expiry has passed. */
    CompletableFuture<Void> listOverdue(boolean inHold) {
        return expiries.takeOverdue(inHold, changes::add);
    }

    /** Whether the copy of a key is known to be old. */
    boolean awaitsCopy(Key key) {
        return changes.named().contains(key) || bigKeys.isStale(key);
    }

    /** Begins a small sample of what is copied from now on. */
    void sampleAnew() {
        sample = new Sample(SAMPLE_IN_HOLD);
    }

    /** About so many moving keys were not read yet. */
    long unread() {
        return scan.hasMore() ? queue.size() + (long) ((double) found * unscanned() / Math.max(1, scan.seen())) : 0;
    }

    private long unscanned() {
        return Math.max(0, size - scan.seen());
    }

    /** The rest of the first pass takes so many times as long as its part until now. */
    double restOfScan() {
        return scan.hasMore() ? (double) unscanned() / Math.max(1, scan.seen()) : 0;
    }

    /** Small keys that wait for a copy, beside the unread ones. */
    long waiting() {
        return Math.max(changes.named().size(), scan.hasMore() ? 0 : queue.size());
    }

    Server server() {
        return server;
    }

    Changes changes() {
        return changes;
    }

    Ledger ledger() {
        return ledger;
    }

    BigKeys bigKeys() {
        return bigKeys;
    }

    Sample sample() {
        return sample;
    }

    /** Whether the server itself may evict any key. */
    boolean isCache() {
        return cache;
    }

    long bytes() {
        return bytes;
    }

    void close() {
        server.line().close();
        changes.close();
    }
}
