package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.KeyCensus;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a server has without owning them, and that a move would delete or leave behind. All are looked up on
 * their current owners. A sample would not do, because a few keys are enough to lose data.
 *
 * @param highestDatabase the highest database that has such keys
 */
record StrayKeys(KeyCensus<Origin> census, int highestDatabase) {
    static final StrayKeys NONE = new StrayKeys(KeyCensus.empty(), 0);

    /** What to do about only copies. */
    static final String REMEDY = "list them with clockwise audit, and first copy those that you need to their current"
            + " owners (docs/reference/moves.md#copying-a-key-to-its-owner)";

    /** What is known about a key. */
    enum Origin {
        /** Its owner has it too, or a record shows that a move has left it behind. */
        STALE,
        /** Its owner lacks it, and no record explains it. */
        ONLY_COPY
    }

    /** Returns a risk if the keys, which are on a server that leaves the fleet, include only copies. */
    Optional<PreflightFinding> checkLeftBehind(Node node) {
        return Optional.of(census)
                .filter(keys -> keys.count(Origin.ONLY_COPY) > 0)
                .map(keys -> PreflightFinding.ofNode(
                        PreflightFinding.Level.RISK,
                        "left-behind",
                        node.id(),
                        "",
                        "the move leaves " + keys.describe(Origin.ONLY_COPY, "key") + " behind at "
                                + AsyncNodeClient.describe(node) + ", which leaves the fleet. Other nodes own these"
                                + " keys but lack them, as when a script has written undeclared keys: " + REMEDY));
    }

    /** Scans the servers of one move. Its connections stay open until the factory is closed. Methods block. */
    record Scanner(NodeClientFactory factory, Revision current, MovingKeys moving, OnlyCopyCheck records) {
        /**
         * Finds the keys that a target already has although it is about to gain them, which the move deletes.
         *
         * @param mayExtrapolate whether the move is a risk anyway if there are any such keys
         */
        StrayKeys scanTarget(BlockingNodeClient target, boolean mayExtrapolate) {
            MovingKeys reversed = moving.reversed();
            String server = MovingKeys.server(target.node());
            return scan(target, key -> reversed.leaves(key, server), mayExtrapolate);
        }

        /** Returns the sources that store no keys after the move. The misses of a cache are acceptable. */
        List<Node> findLeaving(List<Node> sources) {
            Topology after = moving.after().topology();
            if (after.isCache() && after.sharding().isEmpty() && !moving.isReplicated()) {
                return List.of();
            }
            Set<String> staying = after.nodes().stream()
                    .filter(Node::isActive)
                    .map(MovingKeys::server)
                    .collect(Collectors.toSet());
            return sources.stream()
                    .filter(node -> !staying.contains(MovingKeys.server(node)))
                    .toList();
        }

        /** Finds the keys that a source does not own, which the move does not copy. */
        StrayKeys scanSource(BlockingNodeClient source) {
            String server = MovingKeys.server(source.node());
            return scan(source, key -> !moving.fromServers(key).contains(server), false);
        }

        private StrayKeys scan(BlockingNodeClient server, Predicate<byte[]> isStray, boolean mayExtrapolate) {
            Lookup lookup = new Lookup(this, server, isStray);
            KeyCensus<Origin> census = KeyCensus.take(
                    factory,
                    server,
                    moving.after().topology().databases(),
                    counted -> mayExtrapolate || counted.count(Origin.ONLY_COPY) > 0,
                    lookup::classify);
            return new StrayKeys(census, lookup.highestDatabase);
        }
    }

    /** Classifies the pages of one server. */
    private static final class Lookup {
        private final Scanner scanner;
        private final BlockingNodeClient server;
        private final Predicate<byte[]> isStray;
        private final Map<String, Node> ownersByServer = new HashMap<>();
        private final Map<String, BlockingNodeClient> owners = new HashMap<>();
        private final Set<Node> silentOwners = new HashSet<>();
        private @Nullable Predicate<byte[]> isLeftover;
        private int highestDatabase;

        Lookup(Scanner scanner, BlockingNodeClient server, Predicate<byte[]> isStray) {
            this.scanner = scanner;
            this.server = server;
            this.isStray = isStray;
            Participants.sourcesOf(scanner.current.topology())
                    .excludingOutOfSync(scanner.current)
                    .sources()
                    .forEach(node -> ownersByServer.put(MovingKeys.server(node), node));
        }

        List<Origin> classify(BlockingNodeClient database, List<byte[]> page) {
            List<byte[]> strays = page.stream().filter(isStray).toList();
            if (strays.isEmpty()) {
                return List.of();
            }
            highestDatabase = database.async().database();
            Predicate<byte[]> recorded = isLeftover == null ? scanner.records.recordedLeftovers(server) : isLeftover;
            isLeftover = recorded;
            List<byte[]> lacking = new ArrayList<>();
            strays.stream()
                    .filter(recorded.negate())
                    .collect(Collectors.groupingBy(this::ownerOf))
                    .forEach((owner, keys) -> lacking.addAll(
                            owner.map(node -> lackedBy(node, keys)).orElse(keys)));
            // A key may have expired on both servers since the scan.
            int onlyCopies = select(database, lacking, true).size();
            List<Origin> origins = new ArrayList<>(Collections.nCopies(strays.size() - onlyCopies, Origin.STALE));
            origins.addAll(Collections.nCopies(onlyCopies, Origin.ONLY_COPY));
            return origins;
        }

        /** Returns the first in-sync node that stores the key. */
        private Optional<Node> ownerOf(byte[] key) {
            return scanner.moving.fromServers(key).stream()
                    .map(ownersByServer::get)
                    .filter(Objects::nonNull)
                    .findFirst();
        }

        /** An owner may be down if it takes no part in the move. It then counts as lacking the keys. */
        private List<byte[]> lackedBy(Node owner, List<byte[]> keys) {
            try {
                return silentOwners.contains(owner) ? keys : select(clientOf(owner), keys, false);
            } catch (MoveException silent) {
                silentOwners.add(owner);
                return keys;
            }
        }

        private BlockingNodeClient clientOf(Node owner) {
            return owners.computeIfAbsent(
                    highestDatabase + " " + owner.id(),
                    unused -> new BlockingNodeClient(scanner.factory, owner, highestDatabase, Long.MAX_VALUE));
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
