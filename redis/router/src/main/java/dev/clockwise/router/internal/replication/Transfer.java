package dev.clockwise.router.internal.replication;

import static dev.clockwise.wire.internal.reply.RespConversions.bytesOf;

import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies a batch of keys from a source to their replicas. The keys are read together with an increasing sequence
 * number, and a replica applies a key only if that number is newer than the last one it saw for the key (rules K3 and
 * K4 in specs/design/replication.md). Single-use, and confined to one event loop.
 */
final class Transfer {

    /** A key being copied. Exactly one of its callbacks is called. */
    abstract static class Item {

        final byte[] key;

        /** The result of the last write to the key; null if the key must be read from the source. */
        @Nullable
        KnownValue knownValue;

        private int pendingWrites;

        private @Nullable Throwable firstFailure;
        private int replicas;
        private int bytes;
        private boolean completed;

        Item(byte[] key) {
            this.key = key;
        }

        /** Called when all targets have the key, with the number of in-sync targets and the value's size in bytes. */
        abstract void onCopied(int inSyncReplicas, int size);

        /**
         * Called if the key was not copied to every target, for example because a server failed or the key did not fit
         * in the batch. Some targets may still have received the key.
         */
        abstract void onFailed(Throwable cause);

        private void onWriteDone(@Nullable Throwable failure) {
            firstFailure = firstFailure == null ? failure : firstFailure;
            if (--pendingWrites == 0) {
                complete(firstFailure);
            }
        }

        private void complete(@Nullable Throwable failure) {
            if (completed) {
                return;
            }
            completed = true;
            if (failure == null) {
                onCopied(replicas, bytes);
            } else {
                onFailed(failure);
            }
        }
    }

    /** The state of a key, with its time to live as PTTL reports it. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Snapshot(long ttlMillis, byte[] kind, byte[] bytes) {
        static final byte[] STRING = RespConversions.toArgument("string");

        /** Consumes one key's values from the reply to a take. */
        static Snapshot read(Iterator<Value> values) {
            Value first = values.next();
            return first instanceof Value.Number ttl
                    ? new Snapshot(ttl.number(), bytesOf(values.next()), bytesOf(values.next()))
                    : new Snapshot(-1, STRING, bytesOf(first));
        }
    }

    /** The arguments for one target. */
    private static final class TargetBatch {

        final List<Item> items = new ArrayList<>();
        final List<byte[]> stringArguments = new ArrayList<>();
        final List<byte[]> otherArguments = new ArrayList<>();
    }

    private final Membership membership;
    private final Holder source;
    private final Function<Holder, NodeClient> clients;
    private final ReplicaSet replicaSet;
    private final boolean resyncOnly;
    private final ServerConditions conditions;
    private final boolean byElements;

    /** The source's sequence number before the first write of a known value; null if there is no such write. */
    private @Nullable CompletableFuture<Value> sequenceBefore;

    /**
     * Creates a transfer to all replicas, or only to those being resynced. {@code replicaSet} is used as scratch space.
     */
    Transfer(
            Membership membership,
            Holder source,
            Function<Holder, NodeClient> clients,
            ReplicaSet replicaSet,
            boolean resyncOnly,
            ServerConditions conditions) {
        this.membership = membership;
        this.source = source;
        this.clients = clients;
        this.replicaSet = replicaSet;
        this.resyncOnly = resyncOnly;
        this.conditions = conditions;
        this.byElements = conditions.needsElementCopy(source);
    }

    /** Must be called before a known value is written on the source's connection. */
    void readSequenceOnce(NodeConnection connection) {
        if (sequenceBefore == null) {
            sequenceBefore = ReplicationScript.readSequence(connection.client());
        }
    }

    /** Returns whether no other take has run between the writes of the known values and the take with this number. */
    private boolean isUncontended(long sequence) {
        return sequenceBefore != null
                && sequenceBefore.getNow(null) instanceof Value.Text before
                && RespConversions.numberOf(before) == sequence - 1;
    }

    /** Reads distinct keys from the source and writes them to their targets. */
    void run(NodeClient sourceClient, List<? extends Item> items) {
        for (int start = 0; start < items.size(); start += ReplicationScript.MAX_BATCH_KEYS) {
            readFromSource(
                    sourceClient,
                    items.subList(start, Math.min(items.size(), start + ReplicationScript.MAX_BATCH_KEYS)));
        }
    }

    private void readFromSource(NodeClient sourceClient, List<? extends Item> unordered) {
        List<Item> items = new ArrayList<>(unordered);
        int hintCount = 0;
        for (int i = 0; membership.hintsSinceVersion() != 0 && i < items.size(); i++) {
            if (replicaSet.load(membership, items.get(i).key).needsHint()) {
                Collections.swap(
                        items, i, hintCount++); // the script records the leading keys for hinted handoff (rule K10)
            }
        }
        List<byte[]> arguments = new ArrayList<>(1 + items.size());
        arguments.add(RespConversions.toArgument(hintCount));
        for (Item item : items) {
            if (item.knownValue == null) {
                arguments.add(item.key);
            }
        }
        CompletableFuture<?> unused = ReplicationScript.call(
                        sourceClient, takeOperation(), membership, source, arguments)
                .thenAccept(reply -> {
                    List<Value> result = ((Value.Values) reply).values();
                    writeToTargets(
                            items, ((Value.Number) result.get(0)).number(), ((Value.Values) result.get(1)).values());
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        RuntimeException described =
                                describeReadFailure(error, arguments.size() > 1 ? arguments.get(1) : items.get(0).key);
                        items.forEach(item -> item.complete(described));
                    }
                });
    }

    private String takeOperation() {
        String operation = byElements ? "take-elements" : "take";
        return resyncOnly ? operation + "-resync" : operation;
    }

    /**
     * Describes a failed read. The replication script has no TOOLARGE error, so that prefix means that the reply did
     * not fit in memory, which is always caused by the batch's first key.
     */
    private RuntimeException describeReadFailure(Throwable error, byte[] firstKey) {
        ReplicationException failed = ReplicationException.of(error);
        return failed.text().startsWith(ErrorPrefix.TOOLARGE + " ")
                ? new ReplicationException(
                        failed.kind(),
                        "key " + Formatting.key(firstKey, 0, firstKey.length) + " on " + source
                                + " is too large to be copied: shrink the key on that node, or raise -Xmx")
                : ReplicationException.withHolder(source, error);
    }

    private void writeToTargets(List<Item> items, long sequence, List<Value> values) {
        Map<String, TargetBatch> batches = new LinkedHashMap<>();
        Iterator<Value> taken = values.iterator();
        boolean uncontended = isUncontended(sequence);
        for (Item item : items) {
            KnownValue known = item.knownValue;
            item.pendingWrites = 1;
            if (known == null && taken.hasNext()) {
                addToTargets(batches, item, Snapshot.read(taken));
            } else if (known != null && known.isConfirmed() && uncontended) {
                addToTargets(batches, item, new Snapshot(known.ttlMillis, Snapshot.STRING, known.bytes));
            } else {
                item.firstFailure =
                        new ReplicationException(ReplicationException.Kind.RETRY, "the key must be read again");
            }
        }
        batches.forEach((server, batch) -> send(Objects.requireNonNull(membership.holderAt(server)), sequence, batch));
        items.forEach(item -> item.onWriteDone(null));
    }

    private void addToTargets(Map<String, TargetBatch> batches, Item item, Snapshot snapshot) {
        replicaSet.load(membership, item.key);
        for (int h = 0; h < replicaSet.size(); h++) {
            Holder target = replicaSet.holder(h);
            if ((resyncOnly ? replicaSet.needsResync(h) : target.receivesWrites())
                    && !target.server().equals(source.server())) {
                add(batches.computeIfAbsent(target.server(), unused -> new TargetBatch()), item, snapshot);
                item.replicas += replicaSet.needsResync(h) ? 0 : 1;
            }
        }
    }

    private static void add(TargetBatch batch, Item item, Snapshot snapshot) {
        if (snapshot.ttlMillis() == -1 && Arrays.equals(snapshot.kind(), Snapshot.STRING)) {
            Collections.addAll(batch.stringArguments, item.key, snapshot.bytes());
        } else {
            Collections.addAll(
                    batch.otherArguments,
                    item.key,
                    snapshot.kind(),
                    RespConversions.toArgument(snapshot.ttlMillis()),
                    snapshot.bytes());
        }
        batch.items.add(item);
        item.bytes = snapshot.bytes().length;
        item.pendingWrites++;
    }

    private void send(Holder target, long sequence, TargetBatch batch) {
        List<byte[]> arguments = new ArrayList<>(3 + batch.stringArguments.size() + batch.otherArguments.size());
        arguments.add(RespConversions.toArgument(source.member().incarnation()));
        arguments.add(RespConversions.toArgument(sequence));
        arguments.add(RespConversions.toArgument(batch.stringArguments.size() / 2));
        arguments.addAll(batch.stringArguments);
        arguments.addAll(batch.otherArguments);
        List<Item> items = batch.items;
        CompletableFuture<?> unused = ReplicationScript.call(
                        clients.apply(target), "put", membership, target, arguments)
                .whenComplete((full, error) -> {
                    if (full instanceof Value.Number flag) {
                        conditions.setFull(target, flag.number() == 1);
                    }
                    RuntimeException described =
                            error == null ? null : ReplicationException.withHolder(target, handleFormatError(error));
                    items.forEach(item -> item.onWriteDone(described));
                });
    }

    /** Switches to copying element by element if a target cannot read the source's DUMP format. */
    private Throwable handleFormatError(Throwable error) {
        if (ReplicationException.of(error).kind() != ReplicationException.Kind.FORMAT) {
            return error;
        }
        conditions.enableElementCopy(source);
        return byElements
                ? new ReplicationException(
                        ReplicationException.Kind.REFUSED,
                        "the server cannot restore key "
                                + ReplicationException.of(error)
                                        .text()
                                        .substring("FORMAT".length())
                                        .strip() + " from " + source
                                + ", and this kind of value cannot be copied element by element: run the same"
                                + " server version on both nodes")
                : new ReplicationException(
                        ReplicationException.Kind.RETRY, "the server cannot read the source's DUMP format");
    }
}
