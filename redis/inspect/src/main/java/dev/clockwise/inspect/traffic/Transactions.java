package dev.clockwise.inspect.traffic;

import dev.clockwise.inspect.traffic.Operation.Kind;
import dev.clockwise.wire.reply.MonitorLine;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reassembles transactions. A server logs WATCH and MULTI on arrival, but the queued commands directly before EXEC. The
 * body is therefore the client's last consecutive commands, even if the log lacks the MULTI. Not thread-safe.
 */
final class Transactions {

    /** The most keys in one operation, and the most that are remembered as watched. */
    static final int MAX_KEYS = 10_000;

    private static final int CLIENT_HASH_MASK = (1 << 22) - 1;

    private final Consumer<Operation> sink;
    private final Map<String, List<String>> watchedKeys = new HashMap<>();
    private int watchedCount;

    /** By hash, the clients that have sent MULTI, and those whose watched keys were dropped to save memory. */
    private final BitSet open = new BitSet();

    private final BitSet forgotten = new BitSet();

    private final List<String> body = new ArrayList<>();
    private Kind kind = Kind.SET_BATCH;
    private String client = "";
    private int database;

    Transactions(Consumer<Operation> sink) {
        this.sink = sink;
        open.set(CLIENT_HASH_MASK + 1); // otherwise, each clear() searches for the highest bit that is still set
    }

    /** Sets the sender of the next command. */
    void select(MonitorLine line) {
        if (!client.equals(line.client())) {
            clearBody();
            client = line.client();
        }
        database = line.database();
    }

    private int clientHash() {
        return client.hashCode() & CLIENT_HASH_MASK;
    }

    private void clearBody() {
        body.clear();
        kind = Kind.SET_BATCH;
    }

    void begin() {
        clearBody();
        open.set(clientHash());
    }

    /** Adds a command, with the simplest kind of transaction that may contain it. */
    void add(Kind simplest, List<String> keys) {
        kind = simplest.compareTo(kind) > 0 ? simplest : kind;
        body.addAll(keys);
        if (body.size() > MAX_KEYS) {
            kind = Kind.PARTIAL;
            if (open.get(clientHash())) {
                emit(kind, "multi", body);
            }
            body.clear();
        }
    }

    void watch(List<String> keys) {
        watchedKeys.computeIfAbsent(client, unused -> new ArrayList<>()).addAll(keys);
        watchedCount += keys.size();
        if (watchedCount > MAX_KEYS) {
            watchedKeys.forEach((watcher, watched) -> {
                forgotten.set(watcher.hashCode() & CLIENT_HASH_MASK);
                emit(Kind.PARTIAL, "watch", watched);
            });
            watchedKeys.clear();
            watchedCount = 0;
        }
    }

    /** Handles UNWATCH, which has no effect inside a transaction. */
    void unwatch() {
        if (!open.get(clientHash())) {
            end(false);
        }
    }

    void end(boolean executed) {
        if (!executed) {
            clearBody();
        }
        List<String> watched = watchedKeys.remove(client);
        if (watched != null) {
            watchedCount -= watched.size();
            body.addAll(0, watched);
            kind = kind == Kind.PARTIAL ? kind : Kind.WATCHED;
        }
        emit(forgotten.get(clientHash()) ? Kind.PARTIAL : kind, watched == null ? "multi" : "watch", body);
        open.clear(clientHash());
        clearBody();
    }

    /** Reports the transaction in which the log ends, if any. */
    void finish() {
        end(open.get(clientHash()));
    }

    private void emit(Kind emitted, String command, List<String> keys) {
        if (!keys.isEmpty()) {
            sink.accept(new Operation(emitted, command, client, database, List.copyOf(keys)));
        }
    }
}
