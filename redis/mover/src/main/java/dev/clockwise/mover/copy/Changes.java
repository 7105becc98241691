package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.bytesOf;
import static dev.clockwise.wire.reply.Words.listOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The moving keys that have changed at a source since they were read.
 *
 * <p>Tracking names most of them. It does not name a stream whose consumer groups or IDMP state change. So this also watches
 * how often the server has run such commands.
 */
final class Changes {
    private static final List<String> ON_ANY_STREAM =
            List.of("cmdstat_xgroup", "cmdstat_xsetid", "cmdstat_xcfgset", "cmdstat_xidmprecord");
    private static final List<String> ON_GROUPS = List.of(
            "cmdstat_xreadgroup",
            "cmdstat_xack",
            "cmdstat_xnack",
            "cmdstat_xclaim",
            "cmdstat_xautoclaim",
            "cmdstat_xdelex");

    private final Server tracking;
    private final Predicate<byte[]> moves;
    private final long mostMemory;
    private final Set<Key> named = new LinkedHashSet<>();

    /** Whether each moving stream has groups. */
    private final Map<Key, Boolean> streams = new LinkedHashMap<>();

    private Map<String, String> counters = new TreeMap<>();
    private long memory;

    Changes(Nodes nodes, Node node, Halt halt, Predicate<byte[]> moves, long mostMemory) {

        this.moves = moves;
        this.mostMemory = mostMemory;
        this.tracking = tracking(nodes, node, halt, this::heard);
    }

    /** A connection that hears names. A flush of the server halts the copy, and so does the loss of the connection. */
    static Server tracking(Nodes nodes, Node node, Halt halt, Consumer<byte[]> names) {
        Consumer<Value> pushes = push -> {
            List<Value> parts = listOf(push);
            if (!parts.get(0).toString().equals("invalidate")) {
                return;
            }
            if (parts.get(1) instanceof Value.Values keys) {
                keys.values().forEach(key -> names.accept(bytesOf(key)));
            } else {
                halt.because(MoveException.retryable(AsyncNodeClient.name(node) + " was flushed"));
            }
        };
        Runnable lost = () -> halt.because(
                MoveException.retryable("the tracking connection to " + AsyncNodeClient.name(node) + " was lost"));
        return new Server(nodes.tracking(node, pushes, lost), halt);
    }

    CompletableFuture<?> track(Nodes nodes) {
        tracking.keepAlive(nodes);
        return tracking.ask("CLIENT", "TRACKING", "ON", "BCAST").thenCompose(on -> readCounters());
    }

    private void heard(byte[] key) {
        if (!ReservedKeys.has(key) && moves.test(key)) {
            add(new Key(key));
        }
    }

    void add(Key key) {
        if (memory <= mostMemory && named.add(key)) {
            charge(key);
        }
    }

    private void charge(Key key) {
        memory += key.memory();
        if (memory > mostMemory) {
            tracking.halt()
                    .because(new MoveException(
                            "the names of changed keys and streams at " + tracking + " need more than " + mostMemory
                                    + " bytes: give the mover more memory (-Xmx), or move when clients write less"));
        }
    }

    /** Call this before the key is read. Then a later change is named again. */
    void strike(Key key) {
        if (named.remove(key)) {
            memory -= key.memory();
        }
    }

    /** Remembers which keys are streams. */
    void note(Reading reading) {
        if (reading.type().startsWith(Reading.STREAM)) {
            if (streams.put(reading.key(), reading.type().equals(Reading.GROUPS)) == null) {
                charge(reading.key());
            }
        } else if (streams.remove(reading.key()) != null) {
            memory -= reading.key().memory();
        }
    }

    /** The list itself. Do not change it. */
    Set<Key> named() {
        return named;
    }

    /** Whether the list should be worked off before other work. */
    boolean isLong() {
        return memory > mostMemory / 2 && !named.isEmpty();
    }

    /** After this, the list has each change that the server had answered before. */
    CompletableFuture<?> ping() {
        return tracking.ask("PING");
    }

    /** The streams that may have changed unnamed since the last call. */
    CompletableFuture<List<Key>> doubtfulStreams() {
        if (streams.isEmpty()) {
            return completedFuture(List.of());
        }
        List<String> onAny = counted(ON_ANY_STREAM);
        List<String> onGroups = counted(ON_GROUPS);
        return readCounters().thenApply(read -> {
            boolean all = !onAny.equals(counted(ON_ANY_STREAM));
            if (!all && onGroups.equals(counted(ON_GROUPS))) {
                return List.of();
            }
            return streams.entrySet().stream()
                    .filter(stream -> all || stream.getValue())
                    .map(Map.Entry::getKey)
                    .toList();
        });
    }

    private CompletableFuture<Void> readCounters() {
        return tracking.info("commandstats").thenAccept(now -> counters = new TreeMap<>(now.fields()));
    }

    private List<String> counted(List<String> prefixes) {
        List<String> found = new ArrayList<>();
        counters.forEach((name, calls) -> {
            for (String prefix : prefixes) {
                if (name.startsWith(prefix)) {
                    found.add(calls);
                }
            }
        });
        return found;
    }

    void close() {
        tracking.line().close();
    }
}
