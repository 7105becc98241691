package dev.clockwise.router.hot;

import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers one event loop's reads of hot keys from the {@link NearCache}, and keeps each client's order. A client never gets
 * an answer that was confirmed before its own last write, or before its last read of a hot key at a node. Used in that loop.
 */
public final class NearReads {

    /** What the cache must know of one client. */
    private final class Marks implements ClientContext.Attachment {
        private final ClientContext client;

        /** The number of its last command that may have written, or has read a hot key at a node. */
        private long uncached;

        /** Whether {@link #time} lies before that command's reply. */
        private boolean behind;

        private long time;

        /** The keys that were ever hot when it last read one. An earlier command may have read a key that is hot only now. */
        private long additions;

        /** The read that waits for a fill, and what that has brought. */
        private @Nullable Command waiting;

        private boolean filled;
        private @Nullable Answer answer;

        Marks(ClientContext client) {
            this.client = client;
            this.additions = cache.keys().additions();
            this.time = loop.nanoTime() - TimeUnit.HOURS.toNanos(1);
        }

        @Override
        public void onProgress() {
            // Postponed reads have used up numbers, so only an empty queue proves that all earlier commands are
            // answered.
            if (client.session().inFlight() == 0) {
                answered(client.lastCommand());
            }
        }

        /** The client's commands up to this number have their replies. */
        void answered(long number) {
            if (behind && uncached <= number) {
                behind = false;
                time = loop.nanoTime();
            }
        }

        private void bypassed(long number) {
            uncached = Math.max(uncached, number);
            behind = true;
        }
    }

    private final FleetLoop loop;

    private final NearCache cache;
    private final Function<ClientContext, Marks> newMarks = Marks::new;

    public NearReads(FleetLoop loop, NearCache cache) {
        this.loop = loop;
        this.cache = cache;
    }

    /** Returns a backend that consults the cache before it uses the given one. */
    public Backend wrap(Backend backend) {
        return new NearCacheBackend(backend, this);
    }

    /**
     * Answers a read from the cache and returns true, or else records that the command bypasses the cache.
     *
     * @throws HeldException if the command must wait for a fill, or for the client's earlier replies
     */
    boolean answerOrRecord(Command command, Planner planner) {
        HotKeySet keys = cache.keys();
        Marks marks = command.client().attachment(Marks.class, newMarks);
        if (command.treatment() == Treatment.LOCAL || (keys.isEmpty() && marks.waiting == null)) {
            return false;
        }
        CommandSpec spec = command.spec();
        Request request = command.request();
        if (command.treatment() == Treatment.KEYED && spec.kind() == CommandKind.READ && spec.onlyKey() > 0) {
            HotKey key = keys.find(request.frame(), request.start(spec.onlyKey()), request.length(spec.onlyKey()));
            if (key == null && marks.waiting != command) {
                return false;
            }
            Answer answer = answer(command, planner, keys, key, marks);
            if (answer != null) {
                command.pending().complete(answer.reply(command.session().protocol()));
                return true;
            }
        } else if (spec.kind() != CommandKind.READ) {
            recordWrite(command, planner, keys);
        }
        marks.bypassed(command.number());
        return false;
    }

    /** Null if the read goes to the node. */
    private @Nullable Answer answer(
            Command command, Planner planner, HotKeySet keys, @Nullable HotKey key, Marks marks) {
        RoutingTable table = planner.table();
        ClientContext client = command.client();
        if (marks.waiting == command) {
            return afterFill(key != null && cache.tracks(key, table), marks);
        }
        long answered = command.number() - command.session().inFlight();
        if (key == null
                || !cache.tracks(key, table)
                || !Query.isCacheable(command.spec())
                || planner.needsConfirmation(command.spec())
                || client.isWatching()
                || command.number() != client.lastCommand()
                || marks.uncached >= command.number()
                || client.lastWrite() > answered) {
            return null;
        }
        if (marks.additions != keys.additions()) {
            marks.additions = keys.additions();
            marks.bypassed(command.number() - 1);
        }
        if (marks.uncached > answered) {
            throw new HeldException();
        }
        marks.answered(answered);
        long now = loop.nanoTime();
        Query query = Query.of(command.spec(), command.request());
        Answer kept = cache.find(key, query, marks.time, now);
        if (kept != null) {
            return kept;
        }
        marks.waiting = command;
        marks.filled = false;
        cache.demand(
                key,
                query,
                marks.time,
                answer -> loop.loop().execute(() -> {
                    if (marks.waiting == command) {
                        marks.filled = true;
                        marks.answer = answer;
                        client.resume();
                    }
                }));
        throw new HeldException();
    }

    private @Nullable Answer afterFill(boolean tracked, Marks marks) {
        if (tracked && !marks.filled) {
            throw new HeldException();
        }
        Answer answer = marks.answer;
        marks.waiting = null;
        marks.answer = null;
        return tracked && answer != null && cache.accepts(answer, loop.nanoTime()) ? answer : null;
    }

    private void recordWrite(Command command, Planner planner, HotKeySet keys) {
        List<HotKey> written = new ArrayList<>(0);
        if (command.treatment() == Treatment.EVERY && command.spec().kind() == CommandKind.DELETE) {
            written.addAll(keys.all());
        } else if (command.treatment() != Treatment.TRANSACTION
                && command.spec().kind() != CommandKind.KEYLESS) {
            add(planner.knownKeysOf(command.spec(), command.request()), keys, written);
        }
        invalidateBeforeReply(command, written);
    }

    /** Records the writes of a transaction that is about to be sent. */
    void recordTransaction(Command exec, List<TransactionPart> parts) {
        List<HotKey> written = new ArrayList<>(0);
        for (TransactionPart part : parts) {
            for (QueuedCommand queued : part.commands()) {
                CommandKind kind = queued.spec().kind();
                if (kind != CommandKind.READ && kind != CommandKind.KEYLESS) {
                    add(queued.keys(), cache.keys(), written);
                }
            }
        }
        invalidateBeforeReply(exec, written);
    }

    /** Ensures that the other clients of this router see a write as soon as its own client does. */
    private void invalidateBeforeReply(Command command, List<HotKey> written) {
        if (!written.isEmpty()) {
            command.pending().beforeLeaving(() -> written.forEach(key -> key.written(loop.nanoTime())));
        }
    }

    private static void add(List<byte[]> names, HotKeySet keys, List<HotKey> into) {
        for (byte[] name : names) {
            HotKey key = keys.find(name);
            if (key != null) {
                into.add(key);
            }
        }
    }
}
