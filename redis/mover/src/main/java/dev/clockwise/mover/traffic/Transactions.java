package dev.clockwise.mover.traffic;

import dev.clockwise.mover.traffic.Operation.Kind;
import dev.clockwise.wire.internal.command.DataType;
import dev.clockwise.wire.internal.reply.MonitorLine;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** The clients that have ended a transaction in this burst, so that no earlier WATCH or MULTI is in effect. */
    private final Set<String> knownClients = new HashSet<>();

    /** Each client's first transaction in this burst, which may depend on a WATCH from before the burst. */
    private final List<Operation> firstTransactions = new ArrayList<>();

    private int firstTransactionKeys;
    private boolean afterGap;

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
            watchedKeys.keySet().forEach(watcher -> forgotten.set(watcher.hashCode() & CLIENT_HASH_MASK));
            emitWatchedKeys();
        }
    }

    private void emitWatchedKeys() {
        watchedKeys.values().forEach(watched -> emit(Kind.PARTIAL, "watch", watched));
        watchedKeys.clear();
        watchedCount = 0;
    }

    /** Handles UNWATCH, which has no effect inside a transaction. */
    void unwatch() {
        if (!mayBeInTransaction()) {
            end(false);
        }
    }

    private boolean mayBeInTransaction() {
        return open.get(clientHash()) || (afterGap && !knownClients.contains(client));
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
        if (!knownClients.contains(client)) {
            recordFirstTransaction();
        }
        open.clear(clientHash());
        clearBody();
    }

    private void recordFirstTransaction() {
        if (knownClients.size() < MAX_KEYS) {
            knownClients.add(client);
        }
        if (firstTransactionKeys < MAX_KEYS && !body.isEmpty()) {
            firstTransactions.add(
                    new Operation(Kind.PARTIAL, "multi", DataType.PLAIN, client, database, List.copyOf(body)));
            firstTransactionKeys += body.size();
        } else if (afterGap) {
            emit(Kind.PARTIAL, "multi", body);
        }
    }

    /**
     * Reports the transactions that may extend beyond a burst as {@link Kind#PARTIAL}.
     *
     * @param mayHaveMissedWatch whether any client has sent WATCH since the sample began
     * @param mayHaveMissedExec whether the lines may end between the commands of a transaction
     */
    void endBurst(boolean mayHaveMissedWatch, boolean mayHaveMissedExec) {
        afterGap = true;
        if (mayHaveMissedWatch) {
            firstTransactions.forEach(sink);
        }
        if (mayHaveMissedExec && mayBeInTransaction()) {
            emit(Kind.PARTIAL, "multi", body);
        }
        emitWatchedKeys();
        firstTransactions.clear();
        firstTransactionKeys = 0;
        knownClients.clear();
        open.clear(0, CLIENT_HASH_MASK + 1);
        clearBody();
    }

    /** Reports the transaction in which the log ends, if any. */
    void finish() {
        end(open.get(clientHash()));
    }

    private void emit(Kind emitted, String command, List<String> keys) {
        if (!keys.isEmpty()) {
            sink.accept(new Operation(emitted, command, DataType.PLAIN, client, database, List.copyOf(keys)));
        }
    }
}
