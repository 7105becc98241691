package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.command;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.connection.NodeClient;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.Sha1;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Formatting;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Marks the keys in a Redis Cluster as one fleet's unfinished copy, which a mover of that fleet may delete (rule I4 in docs/design/resharding.md). It is stored in the cluster as {@code copy-of FLEET VERSION}.
 *
 * <p>A full cache may evict that key, so the claim is also recorded as a comment in the script cache, which is not
 * subject to eviction. A script cannot be deleted, so a second script revokes it and all earlier claims. On a standalone
 * target, the fence is the claim, and has the same backup.
 *
 * @param fleet a digest of the source addresses
 * @param version the topology version under which the cluster was found empty
 */
public record CopyClaim(String fleet, long version) {
    /** The reserved key that holds the claim. A cluster has no fence, so the fence's key is free. */
    public static final String KEY = Fence.KEY;

    private static final int MAX_VERSIONS = 200;
    private static final Pattern FORMAT = Pattern.compile("copy-of (\\S+) (\\d{1,18})");

    public static CopyClaim of(Topology sources, long version) {
        List<String> servers = sources.nodes().stream()
                .filter(Node::isActive)
                .map(MovingKeys::server)
                .sorted()
                .toList();
        return new CopyClaim(
                UUID.nameUUIDFromBytes(servers.toString().getBytes(UTF_8)).toString(), version);
    }

    /** Reads the claim key. If it may have been evicted, looks for an unrevoked claim of the move at {@code lastVersion} in the script cache. Reads the store's history in the calling thread. */
    public static CompletableFuture<Optional<CopyClaim>> read(
            NodeClient holder, TopologySource store, long lastVersion) {
        List<CopyClaim> candidates = new ArrayList<>();
        Revision previous = null;
        for (HistoryEntry entry : store.history(Math.max(0, lastVersion - MAX_VERSIONS), lastVersion)) {
            if (entry.revision().next().isPresent()) {
                candidates.add(of(entry.revision().topology(), entry.version()));
            } else if (previous == null
                    || previous.deadline().isEmpty()
                    || entry.revision().completes(previous)) {
                candidates.clear(); // only an aborted hold ends a move without a cutover or a cleanup
            }
            previous = entry.revision();
        }
        return holder.execute(Fence.readCommand())
                .thenCompose(value -> value.toString().isEmpty() && !candidates.isEmpty()
                        ? holder.info("all").thenCompose(info -> findEvicted(holder, info, candidates))
                        : CompletableFuture.completedFuture(parse(value)));
    }

    private static CompletableFuture<Optional<CopyClaim>> findEvicted(
            NodeClient holder, InfoReply info, List<CopyClaim> candidates) {
        List<String> digests = candidates.stream()
                .flatMap(claim -> Stream.of(claim.script(info), claim.revocation()))
                .map(script -> Sha1.hex(script.getBytes(UTF_8)))
                .toList();
        return holder.send(command("SCRIPT", "EXISTS", digests)).thenApply(reply -> {
            List<Value> exists = reply instanceof Value.Values found ? found.values() : List.of();
            int newest = exists.lastIndexOf(new Value.Number(1));
            boolean isClaim = newest % 2 == 0; // revocations have odd indexes
            return isClaim && info.number("evicted_keys") > 0
                    ? Optional.of(candidates.get(newest / 2))
                    : Optional.empty();
        });
    }

    /** Records the claim in the script cache, unless the server forbids that. */
    public CompletableFuture<Value> protectFromEviction(NodeClient holder) {
        return holder.info("all").thenCompose(info -> holder.send(command("SCRIPT", "LOAD", script(info))));
    }

    /** Revokes the claim in the script cache. */
    public CompletableFuture<Value> revoke(NodeClient holder) {
        return holder.send(command("SCRIPT", "LOAD", revocation()));
    }

    /** The text changes with a flush or a failover, after which the server's keys may be someone else's. */
    private String script(InfoReply info) {
        return String.join(
                " ",
                "--",
                encode(),
                info.text("master_replid"),
                info.text("cmdstat_flushall"),
                info.text("cmdstat_flushdb"));
    }

    private String revocation() {
        return "-- revoked " + encode();
    }

    private static Optional<CopyClaim> parse(Value reply) {
        Matcher parts = FORMAT.matcher(reply.toString());
        return parts.matches()
                ? Optional.of(new CopyClaim(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** Returns the primary that stores the claim. */
    public static Node holderIn(TargetCluster cluster) {
        return Placement.of(cluster.topology()).owner(KEY);
    }

    /** Returns whether this claim belongs to the given servers, and no cutover has turned the copy into live data. Reads the store's history. */
    public boolean allowsDeletion(Topology sources, TopologySource store) {
        List<HistoryEntry> history = store.history(version, Long.MAX_VALUE);
        return equals(of(sources, version))
                && history.stream().anyMatch(entry -> entry.version() == version)
                && history.stream()
                        .noneMatch(entry ->
                                ClusterReference.isCluster(entry.revision().topology()));
    }

    public static String notEmptyMessage(TargetCluster cluster, long keys) {
        return cluster + " must be empty, but has " + Formatting.plural(keys, "key")
                + ": check its address, or run FLUSHALL on each primary if the keys are not needed";
    }

    public String encode() {
        return "copy-of " + fleet + " " + version;
    }
}
