package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.text.Formatting;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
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
 * K4 in docs/design/replication.md). Single-use, and confined to one event loop.
 */
final class Transfer {

    /** A key being copied. Exactly one of its callbacks is called. */
    abstract static class Item {

        final byte[] key;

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
        items.forEach(item -> arguments.add(item.key));
        CompletableFuture<?> unused = ReplicationScript.call(
                        sourceClient, byElements ? "take-elements" : "take", membership, source, arguments)
                .thenAccept(reply -> {
                    List<Value> result = ((Value.Values) reply).values();
                    writeToTargets(
                            items, ((Value.Number) result.get(0)).number(), ((Value.Values) result.get(1)).values());
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        RuntimeException described = describeReadFailure(error, items.get(0).key);
                        items.forEach(item -> item.complete(described));
                    }
                });
    }

    /** Describes a failed read. A TOOLARGE reply is always caused by the batch's first key. */
    private RuntimeException describeReadFailure(Throwable error, byte[] firstKey) {
        ReplicationException failed = ReplicationException.of(error);
        return failed.text().startsWith("TOOLARGE ")
                ? new ReplicationException(
                        failed.kind(),
                        "key " + Formatting.key(firstKey, 0, firstKey.length) + " on " + source
                                + " is too large to be copied: shrink the key on that node, or raise -Xmx")
                : ReplicationException.withHolder(source, error);
    }

    private void writeToTargets(List<Item> items, long sequence, List<Value> values) {
        Map<String, TargetBatch> batches = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i++) {
            Item item = items.get(i);
            item.pendingWrites = 1;
            replicaSet.load(membership, item.key);
            for (int h = 0; h < replicaSet.size(); h++) {
                Holder target = replicaSet.holder(h);
                if ((resyncOnly ? replicaSet.needsResync(h) : target.receivesWrites())
                        && !target.server().equals(source.server())) {
                    add(batches.computeIfAbsent(target.server(), unused -> new TargetBatch()), item, values.get(i));
                    item.replicas += replicaSet.needsResync(h) ? 0 : 1;
                }
            }
        }
        batches.forEach((server, batch) -> send(Objects.requireNonNull(membership.holderAt(server)), sequence, batch));
        for (int i = 0; i < items.size(); i++) {
            if (i < values.size()) {
                items.get(i).onWriteDone(null);
            } else {
                items.get(i).complete(new ReplicationException(ReplicationException.Kind.RETRY, "the batch was full"));
            }
        }
    }

    private static void add(TargetBatch batch, Item item, Value value) {
        byte[] bytes;
        if (value instanceof Value.Values parts) {
            bytes = ((Value.Text) parts.values().get(2)).bytes();
            batch.otherArguments.add(item.key);
            batch.otherArguments.add(((Value.Text) parts.values().get(0)).bytes());
            batch.otherArguments.add(
                    RespConversions.toArgument(((Value.Number) parts.values().get(1)).number()));
            batch.otherArguments.add(bytes);
        } else {
            bytes = ((Value.Text) value).bytes();
            batch.stringArguments.add(item.key);
            batch.stringArguments.add(bytes);
        }
        batch.items.add(item);
        item.bytes = bytes.length;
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
