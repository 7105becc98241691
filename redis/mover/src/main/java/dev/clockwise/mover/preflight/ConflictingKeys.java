package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.KeyCensus;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a target already has, although it is about to gain them. The move deletes them, so all are looked up
 * on their current owners. A sample would not do, because a few keys are enough to lose data.
 *
 * @param highestDatabase the highest database that has such keys
 */
record ConflictingKeys(KeyCensus<Origin> census, int highestDatabase) {
    static final ConflictingKeys NONE = new ConflictingKeys(KeyCensus.empty(), 0);

    /** What is known about a key. */
    enum Origin {
        /** Its owner has it too, or a record shows that a move has left it behind. */
        STALE,
        /** Its owner lacks it, and no record explains it. */
        ONLY_COPY
    }

    /**
     * Scans a target. Blocks.
     *
     * @param mayExtrapolate whether the move is a risk anyway if there are any such keys
     */
    static ConflictingKeys read(
            NodeClientFactory factory,
            BlockingNodeClient target,
            MovingKeys moving,
            Participants participants,
            OnlyCopyCheck records,
            boolean mayExtrapolate) {
        Lookup lookup = new Lookup(factory, target, moving, participants, records);
        KeyCensus<Origin> census = KeyCensus.take(
                factory,
                target,
                moving.after().topology().databases(),
                counted -> mayExtrapolate || counted.count(Origin.ONLY_COPY) > 0,
                lookup::classify);
        return new ConflictingKeys(census, lookup.highestDatabase);
    }

    /** Classifies the pages of one target. Its connections stay open until the factory is closed. */
    private static final class Lookup {
        private final NodeClientFactory factory;
        private final BlockingNodeClient target;
        private final String server;
        private final MovingKeys moving;
        private final OnlyCopyCheck records;
        private final Map<String, Node> sourcesByServer = new HashMap<>();
        private final Map<String, BlockingNodeClient> owners = new HashMap<>();
        private @Nullable Predicate<byte[]> isLeftover;
        private int highestDatabase;

        Lookup(
                NodeClientFactory factory,
                BlockingNodeClient target,
                MovingKeys moving,
                Participants participants,
                OnlyCopyCheck records) {
            this.factory = factory;
            this.target = target;
            this.server = MovingKeys.server(target.node());
            this.moving = moving;
            this.records = records;
            participants.sources().forEach(node -> sourcesByServer.put(MovingKeys.server(node), node));
        }

        List<Origin> classify(BlockingNodeClient database, List<byte[]> page) {
            MovingKeys reversed = moving.reversed();
            List<byte[]> conflicting =
                    page.stream().filter(key -> reversed.leaves(key, server)).toList();
            if (conflicting.isEmpty()) {
                return List.of();
            }
            highestDatabase = database.async().database();
            Predicate<byte[]> recorded = isLeftover == null ? records.recordedLeftovers(target) : isLeftover;
            isLeftover = recorded;
            List<byte[]> lacking = new ArrayList<>();
            conflicting.stream()
                    .filter(recorded.negate())
                    .collect(Collectors.groupingBy(this::ownerOf))
                    .forEach((owner, keys) -> lacking.addAll(owner.map(node -> select(clientOf(node), keys, false))
                            .orElse(keys)));
            // A key may have expired on both servers since the scan.
            int onlyCopies = select(database, lacking, true).size();
            List<Origin> origins = new ArrayList<>(Collections.nCopies(conflicting.size() - onlyCopies, Origin.STALE));
            origins.addAll(Collections.nCopies(onlyCopies, Origin.ONLY_COPY));
            return origins;
        }

        /** Returns the first in-sync node that stores the key. */
        private Optional<Node> ownerOf(byte[] key) {
            return moving.fromServers(key).stream()
                    .map(sourcesByServer::get)
                    .filter(Objects::nonNull)
                    .findFirst();
        }

        private BlockingNodeClient clientOf(Node owner) {
            return owners.computeIfAbsent(
                    highestDatabase + " " + owner.id(),
                    unused -> new BlockingNodeClient(factory, owner, highestDatabase, Long.MAX_VALUE));
        }

        private static List<byte[]> select(BlockingNodeClient client, List<byte[]> keys, boolean exists) {
            List<Value> replies = client.callForEachKey("EXISTS", keys);
            return IntStream.range(0, keys.size())
                    .filter(i -> (client.requireInteger(replies.get(i)) > 0) == exists)
                    .mapToObj(keys::get)
                    .toList();
        }
    }
}
