package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.Words;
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

/** One take at a source (K3), and one put at each target of its keys (K4). For one use, in one event loop. */
final class Transfer {

    /** A key on its way. It hears of its end once. */
    abstract static class Item {

        final byte[] key;

        /** So many puts have no reply yet. */
        private int open;

        private @Nullable Throwable problem;
        private int replicas;
        private int bytes;
        private boolean ended;

        Item(byte[] key) {
            this.key = key;
        }

        /** All targets have the key, which has so many bytes. So many of them are in sync. */
        abstract void copied(int inSyncReplicas, int size);

        /** A server has failed. Others may have the key. */
        abstract void failed(Throwable cause);

        private void answered(@Nullable Throwable failure) {
            problem = problem == null ? failure : problem;
            if (--open == 0) {
                end(problem);
            }
        }

        private void end(@Nullable Throwable failure) {
            if (ended) {
                return;
            }
            ended = true;
            if (failure == null) {
                copied(replicas, bytes);
            } else {
                failed(failure);
            }
        }
    }

    /** The arguments for one target. */
    private static final class Put {

        final List<Item> items = new ArrayList<>();
        final List<byte[]> strings = new ArrayList<>();
        final List<byte[]> others = new ArrayList<>();
    }

    private final Membership under;
    private final Holder source;
    private final Function<Holder, NodeClient> links;
    private final ReplicaSet set;
    private final boolean refilledOnly;
    private final ServerConditions conditions;
    private final boolean byElements;

    /** {@code set} is only borrowed. The targets are all replicas, or only those that are refilled. */
    Transfer(
            Membership under,
            Holder source,
            Function<Holder, NodeClient> links,
            ReplicaSet set,
            boolean refilledOnly,
            ServerConditions conditions) {
        this.under = under;
        this.source = source;
        this.links = links;
        this.set = set;
        this.refilledOnly = refilledOnly;
        this.conditions = conditions;
        this.byElements = conditions.needsElements(source);
    }

    /** Takes distinct keys over a link to the source, and puts them. */
    void run(NodeClient from, List<? extends Item> all) {
        for (int start = 0; start < all.size(); start += NodeScript.MOST_KEYS) {
            take(from, all.subList(start, Math.min(all.size(), start + NodeScript.MOST_KEYS)));
        }
    }

    private void take(NodeClient from, List<? extends Item> unordered) {
        List<Item> items = new ArrayList<>(unordered);
        int hinted = 0;
        for (int i = 0; under.hintsSince() != 0 && i < items.size(); i++) {
            if (set.load(under, items.get(i).key).needsHint()) {
                Collections.swap(items, i, hinted++); // K10
            }
        }
        List<byte[]> arguments = new ArrayList<>(1 + items.size());
        arguments.add(Words.word(hinted));
        items.forEach(item -> arguments.add(item.key));
        CompletableFuture<?> unused = NodeScript.call(
                        from, byElements ? "take-elements" : "take", under, source, arguments)
                .thenAccept(reply -> {
                    List<Value> taken = ((Value.Values) reply).values();
                    put(items, ((Value.Number) taken.get(0)).number(), ((Value.Values) taken.get(1)).values());
                })
                .whenComplete((done, problem) -> {
                    if (problem != null) {
                        RuntimeException named = named(problem, items.get(0).key);
                        items.forEach(item -> item.end(named));
                    }
                });
    }

    /** Only the first key of a take can be too large for its reply. */
    private RuntimeException named(Throwable problem, byte[] first) {
        StepException failed = StepException.of(problem);
        return failed.text().startsWith("TOOLARGE ")
                ? new StepException(
                        failed.kind(),
                        "key " + Wording.key(first, 0, first.length) + " at " + source
                                + " is too large to be copied: shrink it there, or raise -Xmx")
                : StepException.at(source, problem);
    }

    private void put(List<Item> items, long number, List<Value> values) {
        Map<String, Put> puts = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i++) {
            Item item = items.get(i);
            item.open = 1;
            set.load(under, item.key);
            for (int h = 0; h < set.size(); h++) {
                Holder target = set.holder(h);
                if ((refilledOnly ? set.isRefilled(h) : target.takesWrites())
                        && !target.server().equals(source.server())) {
                    add(puts.computeIfAbsent(target.server(), none -> new Put()), item, values.get(i));
                    item.replicas += set.isRefilled(h) ? 0 : 1;
                }
            }
        }
        puts.forEach((server, put) -> send(Objects.requireNonNull(under.at(server)), number, put));
        for (int i = 0; i < items.size(); i++) {
            if (i < values.size()) {
                items.get(i).answered(null);
            } else {
                items.get(i).end(new StepException(StepException.Kind.AGAIN, "the take was full"));
            }
        }
    }

    private static void add(Put put, Item item, Value value) {
        byte[] bytes;
        if (value instanceof Value.Values parts) {
            bytes = ((Value.Text) parts.values().get(2)).bytes();
            put.others.add(item.key);
            put.others.add(((Value.Text) parts.values().get(0)).bytes());
            put.others.add(Words.word(((Value.Number) parts.values().get(1)).number()));
            put.others.add(bytes);
        } else {
            bytes = ((Value.Text) value).bytes();
            put.strings.add(item.key);
            put.strings.add(bytes);
        }
        put.items.add(item);
        item.bytes = bytes.length;
        item.open++;
    }

    private void send(Holder target, long number, Put put) {
        List<byte[]> arguments = new ArrayList<>(3 + put.strings.size() + put.others.size());
        arguments.add(Words.word(source.member().incarnation()));
        arguments.add(Words.word(number));
        arguments.add(Words.word(put.strings.size() / 2));
        arguments.addAll(put.strings);
        arguments.addAll(put.others);
        List<Item> items = put.items;
        CompletableFuture<?> unused = NodeScript.call(links.apply(target), "put", under, target, arguments)
                .whenComplete((full, problem) -> {
                    if (full instanceof Value.Number flag) {
                        conditions.setFull(target, flag.number() == 1);
                    }
                    RuntimeException named = problem == null ? null : StepException.at(target, explained(problem));
                    items.forEach(item -> item.answered(named));
                });
    }

    /** A target that cannot read the source's dumps gets the keys again, by elements. */
    private Throwable explained(Throwable problem) {
        if (StepException.of(problem).kind() != StepException.Kind.FORMAT) {
            return problem;
        }
        conditions.useElements(source);
        return byElements
                ? new StepException(
                        StepException.Kind.REFUSED,
                        "it cannot store key "
                                + StepException.of(problem)
                                        .text()
                                        .substring("FORMAT".length())
                                        .strip() + " of " + source + ", whose type or features cannot be copied by"
                                + " elements: run the same server version on both")
                : new StepException(StepException.Kind.AGAIN, "it has another DUMP format");
    }
}
