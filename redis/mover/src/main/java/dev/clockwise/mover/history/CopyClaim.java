package dev.clockwise.mover.history;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.mover.server.TargetCluster;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fence.Sha1;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Marks the keys in a Redis Cluster as one fleet's unfinished copy, which a mover of that fleet may delete (rule I4 in
 * specs/design/resharding.md). It is stored in the cluster as {@code copy-of FLEET VERSION}.
 *
 * <p>An {@code allkeys-*} policy may evict that key, so the claim is also recorded as a comment in the script cache, which is not
 * subject to eviction. A script cannot be deleted, so a second script revokes it and all earlier claims. On a
 * standalone target, the fence is the claim, and has the same backup.
 *
 * @param fleet a digest of the source addresses
 * @param version the topology version under which the cluster was found empty
 */
public record CopyClaim(String fleet, long version) {
    /** The reserved key that holds the claim. A cluster has no fence, so the fence's key is free. */
    public static final String KEY = Fence.KEY;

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

    /**
     * Reads the claim key. If it may have been evicted, looks for an unrevoked claim of the move at {@code lastVersion}
     * in the script cache.
     */
    public static CompletableFuture<Optional<CopyClaim>> read(
            NodeClient holder, MoveHistory history, long lastVersion) {
        List<CopyClaim> candidates = history.unfinishedCopyAt(lastVersion).stream()
                .map(revision -> of(revision.topology(), revision.version()))
                .toList();
        return holder.execute(Fence.readCommand())
                .thenCompose(value -> value.toString().isEmpty() && !candidates.isEmpty()
                        ? holder.info("all").thenCompose(info -> findEvicted(holder, info, candidates))
                        : CompletableFuture.completedFuture(parse(value)));
    }

    /** Returns a standalone target's fence, or the version of its claim if it has evicted the fence. */
    public static CompletableFuture<Long> readFenceOrClaim(
            AsyncNodeClient target, MoveHistory history, long lastVersion) {
        return target.readFence()
                .thenCompose(fence -> fence != Fence.NONE
                        ? CompletableFuture.completedFuture(fence)
                        : read(target, history, lastVersion)
                                .thenApply(
                                        claim -> claim.map(CopyClaim::version).orElse(fence)));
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
            return isClaim && EvictionScope.mayHaveEvictedAnyKey(info)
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

    /** The text changes with a counted flush or a failover, after which the server's keys may be someone else's. */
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

    /** Returns whether this claim belongs to the given servers, and no cutover has turned the copy into live data. */
    public boolean allowsDeletion(Topology sources, MoveHistory history) {
        return equals(of(sources, version)) && history.isStandaloneSince(version);
    }

    public static String notEmptyMessage(TargetCluster cluster, long keys) {
        return cluster + " must be empty, but has " + Formatting.plural(keys, "key")
                + ": check its address, or run FLUSHALL on each primary if the keys are not needed";
    }

    public String encode() {
        return "copy-of " + fleet + " " + version;
    }
}
