package dev.clockwise.cli.plan;

import dev.clockwise.Flow;
import dev.clockwise.KeyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.cli.files.AtomicOutputFile;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.TsvEscaping;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts of the keys from {@code --keys} that a topology change moves, by source and target node.
 *
 * @param movement the movement of these keys
 * @param movedByModulo how many would move with modulo hashing over the same nodes; null if modulo cannot represent the
 *     weights
 * @param keys the number of keys that are sharded before and after the change; only they are part of the movement
 * @param unsharded the number of other keys
 * @param unshardedMoved how many of those change owner
 * @param written the number of keys in the {@code --cold} file, including those whose owner gets a new address
 * @param examples the first few moved keys, formatted as {@code key (from → to)}
 */
record MovedKeyCounts(
        Movement movement,
        @Nullable Long movedByModulo,
        long keys,
        long unsharded,
        long unshardedMoved,
        long written,
        List<String> examples) {

    private static final int MAX_EXAMPLES = 5;

    /**
     * Counts the keys in a file. If {@code movedKeysFile} is not null, writes the moved keys to it, using a single
     * thread to preserve input order.
     */
    static MovedKeyCounts of(
            KeySource source,
            @Nullable AtomicOutputFile movedKeysFile,
            Terminal terminal,
            Placement before,
            Placement after) {
        TsvEscaping escaping = TsvEscaping.of(
                source.raw(), movedKeysFile != null && movedKeysFile.isSpecialFile() && terminal.stdoutIsTty());
        Counter counter = new Counter(before, after, movedKeysFile, escaping);
        KeyReader.count(source, terminal, movedKeysFile == null ? KeyReader.defaultThreads() : 1, counter);
        return counter.counts();
    }

    /**
     * A moved key and the number of its input block, which is used to restore input order when per-thread results are
     * merged.
     */
    private record Example(long block, String text) {}

    private static final class Counter implements KeyReader.Counter<Counter> {
        private final Placement before;
        private final Placement after;
        private final KeyMovement keyMovement;
        private final Map<String, String> newIds;
        private final Set<String> readdressed = new HashSet<>();
        private final @Nullable ModuloBaseline moduloBaseline;
        private final List<Example> examples = new ArrayList<>();
        private final @Nullable AtomicOutputFile movedKeysFile;
        private final TsvEscaping escaping;
        private final IdentityHashMap<Node, String> escapedIds = new IdentityHashMap<>();
        private final Node[] from = new Node[KeyBatch.MAX_KEYS];
        private final Node[] to = new Node[KeyBatch.MAX_KEYS];
        private long unsharded;
        private long unshardedMoved;
        private long written;

        Counter(Placement before, Placement after, @Nullable AtomicOutputFile movedKeysFile, TsvEscaping escaping) {
            this.escaping = escaping;
            this.before = before;
            this.after = after;
            this.movedKeysFile = movedKeysFile;
            this.newIds = RenamedNodes.of(before.topology(), after.topology());
            RenamedNodes.readdressed(before.topology(), after.topology()).forEach(node -> readdressed.add(node.id()));
            this.keyMovement = Movement.counting(before, after);
            this.moduloBaseline = ModuloBaseline.of(before, after);
        }

        @Override
        public Counter emptyCopy() {
            return new Counter(before, after, movedKeysFile, escaping);
        }

        MovedKeyCounts counts() {
            return new MovedKeyCounts(
                    keyMovement.movement(),
                    moduloBaseline == null ? null : moduloBaseline.moved(),
                    keyMovement.keys(),
                    unsharded,
                    unshardedMoved,
                    written,
                    examples.stream().map(Example::text).toList());
        }

        @Override
        public void merge(Counter other) {
            keyMovement.addAll(other.keyMovement);
            unsharded += other.unsharded;
            unshardedMoved += other.unshardedMoved;
            written += other.written;
            if (moduloBaseline != null && other.moduloBaseline != null) {
                moduloBaseline.merge(other.moduloBaseline);
            }
            examples.addAll(other.examples);
            examples.sort(Comparator.comparingLong(
                    Example::block)); // the sort is stable, preserving the order within a block
            examples.subList(Math.min(MAX_EXAMPLES, examples.size()), examples.size())
                    .clear();
        }

        /** Counts a batch of keys. All lookups are done first so that their CPU cache misses overlap. */
        @Override
        public void acceptBatch(KeyBatch batch) {
            byte[] bytes = batch.bytes();
            for (int i = 0; i < batch.count(); i++) {
                from[i] = before.advanced().owner(bytes, batch.offset(i), batch.length(i));
            }
            for (int i = 0; i < batch.count(); i++) {
                to[i] = after.advanced().owner(bytes, batch.offset(i), batch.length(i));
            }
            for (int i = 0; moduloBaseline != null && i < batch.count(); i++) {
                if (isSharded(batch, i)) {
                    moduloBaseline.add(bytes, batch.offset(i), batch.length(i));
                }
            }
            for (int i = 0; i < batch.count(); i++) {
                Node target = to[i].id().equals(newIds.get(from[i].id())) ? from[i] : to[i];
                boolean moves = isSharded(batch, i) ? keyMovement.add(from[i], target) : addUnsharded(from[i], target);
                if (movedKeysFile == null
                        ? moves && examples.size() < MAX_EXAMPLES
                        : moves || readdressed.contains(from[i].id())) {
                    recordMovedKey(batch, i, moves);
                }
            }
        }

        private boolean isSharded(KeyBatch batch, int index) {
            return InternalPlacement.of(before).isSharded(batch.bytes(), batch.offset(index), batch.length(index))
                    && InternalPlacement.of(after).isSharded(batch.bytes(), batch.offset(index), batch.length(index));
        }

        private boolean addUnsharded(Node source, Node target) {
            boolean moves = !source.id().equals(target.id());
            unsharded++;
            unshardedMoved += moves ? 1 : 0;
            return moves;
        }

        private void recordMovedKey(KeyBatch batch, int index, boolean changesOwner) {
            byte[] bytes = batch.bytes();
            int offset = batch.offset(index);
            int length = batch.length(index);
            if (changesOwner && examples.size() < MAX_EXAMPLES) {
                String key = Formatting.truncate(Formatting.key(bytes, offset, length), 60);
                examples.add(new Example(
                        batch.blockNumber(),
                        key + " (" + Formatting.id(from[index]) + " → " + Formatting.id(to[index]) + ")"));
            }
            if (movedKeysFile != null) {
                written++;
                movedKeysFile.write(escaping.escapeKey(bytes, offset, length));
                movedKeysFile.write("\t" + escapedId(from[index]) + "\t" + escapedId(to[index]) + "\n");
            }
        }

        private String escapedId(Node owner) {
            return escapedIds.computeIfAbsent(
                    owner, node -> node.isNone() ? Formatting.id(node) : TsvEscaping.escapeId(node.id()));
        }
    }

    /** Returns the number of moved keys for each {@link #nodePair} of nodes. */
    Map<List<String>, Long> byNodePair() {
        Map<List<String>, Long> counts = new HashMap<>();
        for (Flow flow : movement.flows()) {
            counts.put(nodePair(flow), count(flow));
        }
        return counts;
    }

    /** Returns the source and target ids of a flow. */
    static List<String> nodePair(Flow flow) {
        return List.of(flow.from().id(), flow.to().id());
    }

    /** Returns the number of keys that change owner. */
    long moved() {
        return movement.flows().stream().mapToLong(MovedKeyCounts::count).sum();
    }

    /** Returns the number of keys that move between unchanged nodes. */
    long needless() {
        return movement.needlessFlows().stream()
                .mapToLong(MovedKeyCounts::count)
                .sum();
    }

    private static long count(Flow flow) {
        return flow.share().numerator().longValueExact();
    }
}
