package dev.clockwise.router.internal.hot;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.QueuedCommand;
import dev.clockwise.router.internal.backend.TransactionPart;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves one event loop's reads of hot keys from the {@link NearCache}, with read-your-writes and monotonic reads per
 * client, which {@link ReadBarrier}s enforce. Confined to one event loop.
 *
 * <p>A read that waits for a fill suspends its client for a round trip, so only one read of a pipeline waits. The other
 * misses go to the node, and the cache is filled in the background. A client that never waited would keep advancing
 * its barriers, and would never return to the cache.
 */
public final class NearCacheReader {
    /** The number of commands after which a client may wait again within one pipeline. */
    private static final int COMMANDS_PER_WAIT = 1024;

    private final class ClientState implements ClientContext.Attachment {
        private final ClientContext client;

        /** Applies to all keys. Advanced by writes, and by reads that may cover several hot keys. */
        private final ReadBarrier barrier;

        /** The barriers of the hot keys that the client last read from a node. */
        private final Map<HotKey, ReadBarrier> keyBarriers = new HashMap<>();

        /** The sequence number of the last read that suspended the client. */
        private long lastWaitSequence;

        /**
         * {@link HotKeySet#additions} at the client's last hot read. If it has changed, an earlier command may have
         * read a key that has since become hot.
         */
        private long seenAdditions;

        /** The read that is waiting for a cache fill, if any. */
        private @Nullable Command awaitingFill;

        private boolean filled;
        private @Nullable CachedReply reply;

        ClientState(ClientContext client) {
            this.client = client;
            this.seenAdditions = cache.keys().additions();
            this.barrier = new ReadBarrier(loop.nanoTime() - TimeUnit.HOURS.toNanos(1));
        }

        @Override
        public void onProgress() {
            // Postponed reads leave gaps in the sequence numbers, so only an empty queue proves that all earlier
            // commands are answered.
            if (client.session().inFlight() == 0 && (barrier.isPending() || !keyBarriers.isEmpty())) {
                long nowNanos = loop.nanoTime();
                barrier.markAnswered(nowNanos);
                keyBarriers.values().forEach(keyBarrier -> keyBarrier.markAnswered(nowNanos));
            }
        }

        /** Returns whether a read may suspend the client, and if so records that it does. */
        boolean tryWait(Command read) {
            boolean isAlreadyWaiting = read.sequence() == lastWaitSequence;
            boolean hasWaitedRecently = client.isInCurrentBatch(lastWaitSequence)
                    && read.sequence() - lastWaitSequence <= COMMANDS_PER_WAIT;
            boolean allowed = isAlreadyWaiting || !hasWaitedRecently;
            lastWaitSequence = allowed ? read.sequence() : lastWaitSequence;
            return allowed;
        }
    }

    private final FleetLoop loop;

    private final NearCache cache;
    private final Function<ClientContext, ClientState> newClientState = ClientState::new;

    public NearCacheReader(FleetLoop loop, NearCache cache) {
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
    boolean tryServeFromCache(Command command, RoutePlanner planner) {
        HotKeySet keys = cache.keys();
        ClientState state = command.client().attachment(ClientState.class, newClientState);
        if (command.routingMode() == RoutingMode.LOCAL || (keys.isEmpty() && state.awaitingFill == null)) {
            return false;
        }
        CommandSpec spec = command.spec();
        Request request = command.request();
        if (spec.kind() == CommandKind.READ && command.session().database() != 0) {
            return false; // writes are still recorded, because MOVE, COPY, FLUSHALL and scripts can reach database 0
        }
        if (command.routingMode() == RoutingMode.KEYED
                && spec.kind() == CommandKind.READ
                && spec.singleKeyIndex() > 0) {
            HotKey key = keys.find(
                    request.frame(), request.start(spec.singleKeyIndex()), request.length(spec.singleKeyIndex()));
            if (key == null && state.awaitingFill != command) {
                return false;
            }
            CachedReply reply = lookUp(command, planner, keys, key, state);
            if (reply != null) {
                command.pending().complete(reply.toBuffer(command.session().protocol()));
                return true;
            }
            command.ignoreReadPolicy(); // a replica could return an older value than the cache has
            if (key != null) {
                state.keyBarriers
                        .computeIfAbsent(key, unused -> new ReadBarrier(0))
                        .onBypass(command.sequence());
                return false;
            }
        } else if (spec.kind() != CommandKind.READ) {
            recordWrite(command, planner, keys);
        } else if (command.routingMode() == RoutingMode.SPLIT
                && planner.keys().copyAllIfKnown(spec, request).stream().allMatch(name -> keys.find(name) == null)) {
            return false;
        }
        state.barrier.onBypass(command.sequence());
        return false;
    }

    /** Returns the cached reply, or null if the read must go to the node. */
    private @Nullable CachedReply lookUp(
            Command command, RoutePlanner planner, HotKeySet keys, @Nullable HotKey key, ClientState state) {
        RoutingTable table = planner.table();
        ClientContext client = command.client();
        if (state.awaitingFill == command) {
            return afterFill(key != null && cache.tracks(key, table), state);
        }
        if (state.seenAdditions != keys.additions()) {
            state.seenAdditions = keys.additions();
            long last = client.lastCommandSequence(); // later commands have been sent if this one is a retry
            state.barrier.onBypass(last == command.sequence() ? last - 1 : last);
            state.keyBarriers.values().forEach(replaced -> state.barrier.onBypass(replaced.sequence()));
            state.keyBarriers.clear();
        }
        ReadBarrier keyBarrier = state.keyBarriers.getOrDefault(key, state.barrier);
        long lastBypass = Math.max(state.barrier.sequence(), keyBarrier.sequence());
        long lastAnswered = command.sequence() - command.session().inFlight();
        if (key == null
                || !cache.tracks(key, table)
                || !command.spec().has(CommandTrait.CACHEABLE)
                || planner.requiresReplication(command.spec())
                || client.isWatching()
                || command.sequence() != client.lastCommandSequence()
                || lastBypass >= command.sequence()
                || client.lastWriteSequence() > lastAnswered) {
            return null;
        }
        if (lastBypass > lastAnswered) {
            // A client whose pipeline never drains must wait to return to the cache.
            boolean isLongBatch = client.isInCurrentBatch(command.sequence() - COMMANDS_PER_WAIT);
            boolean overlapsEarlierBatch = !client.isInCurrentBatch(lastBypass);
            if ((isLongBatch || overlapsEarlierBatch) && state.tryWait(command)) {
                throw new HeldException();
            }
            return null;
        }
        long nowNanos = loop.nanoTime();
        long barrierNanos = HotKey.later(state.barrier.markAnswered(nowNanos), keyBarrier.markAnswered(nowNanos));
        CacheableRead query = CacheableRead.of(command.spec(), command.request());
        CachedReply cached = cache.find(key, query, barrierNanos, nowNanos);
        if (cached != null) {
            state.keyBarriers.remove(key);
            return cached;
        }
        if (!state.tryWait(command)) {
            cache.requestFill(key, query, barrierNanos, reply -> {});
            return null;
        }
        state.awaitingFill = command;
        state.filled = false;
        cache.requestFill(
                key,
                query,
                barrierNanos,
                reply -> loop.eventLoop().execute(() -> {
                    if (state.awaitingFill == command) {
                        state.filled = true;
                        state.reply = reply;
                        client.resume();
                    }
                }));
        throw new HeldException();
    }

    private @Nullable CachedReply afterFill(boolean tracked, ClientState state) {
        if (tracked && !state.filled) {
            throw new HeldException();
        }
        CachedReply reply = state.reply;
        state.awaitingFill = null;
        state.reply = null;
        return tracked && reply != null && cache.tryUseFill(reply, loop.nanoTime()) ? reply : null;
    }

    private void recordWrite(Command command, RoutePlanner planner, HotKeySet keys) {
        List<HotKey> written = new ArrayList<>(0);
        if (command.routingMode() == RoutingMode.EVERY && command.spec().kind() == CommandKind.DELETE) {
            written.addAll(keys.all());
        } else if (command.routingMode() != RoutingMode.TRANSACTION
                && command.spec().kind() != CommandKind.KEYLESS) {
            collectHotKeys(planner.keys().copyAllIfKnown(command.spec(), command.request()), keys, written);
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
                    collectHotKeys(queued.keys(), cache.keys(), written);
                }
            }
        }
        invalidateBeforeReply(exec, written);
    }

    /**
     * Invalidates the written keys just before the reply is sent, so that this router's other clients see the write no
     * later than the writer.
     */
    private void invalidateBeforeReply(Command command, List<HotKey> written) {
        if (!written.isEmpty()) {
            command.pending().beforeWrite(() -> written.forEach(key -> key.onWrite(loop.nanoTime())));
        }
    }

    private static void collectHotKeys(List<byte[]> names, HotKeySet keys, List<HotKey> result) {
        for (byte[] name : names) {
            HotKey key = keys.find(name);
            if (key != null) {
                result.add(key);
            }
        }
    }
}
