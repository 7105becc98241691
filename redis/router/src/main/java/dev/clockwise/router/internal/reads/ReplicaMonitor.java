package dev.clockwise.router.internal.reads;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Shard} for each active node, and polls the shards unless all reads go to primaries. Runs in the control
 * loop; the public methods are thread-safe.
 */
public final class ReplicaMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long DISCOVERY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Fleet fleet;
    private final FleetLoop loop;
    private final ReadPolicy policy;
    private final Map<String, Shard> shards = new ConcurrentHashMap<>();

    /** Starts a monitor, which stops when the fleet is closed. */
    public ReplicaMonitor(Fleet fleet) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.policy = fleet.options().readPolicy();
        updateShards(fleet.table());
        loop.watch(this::updateShards);
        if (policy.from() != ReadPolicy.From.PRIMARY) {
            loop.schedule(0, this::poll);
            loop.schedule(DISCOVERY_GRACE_NANOS, this::warnIfIneffective);
        }
    }

    /** Returns the shard of an active node, or null if the control loop has not seen the node yet. */
    public @Nullable Shard shardOf(Node node) {
        return shards.get(node.id());
    }

    /** Returns the zone of the server at a node's address, or "" if it is unknown. */
    public String zoneOf(Node node) {
        Shard shard = shardOf(node);
        return shard == null ? "" : shard.primaryZone();
    }

    /** Returns how many Redis replicas of a node can serve reads. */
    public long readableReplicas(Node node) {
        Shard shard = shardOf(node);
        return shard == null
                ? 0
                : shard.replicas().stream()
                        .filter(replica -> replica.isReadable(fleet.table()))
                        .count();
    }

    private List<RedisReplica> replicas() {
        return shards.values().stream()
                .flatMap(shard -> shard.replicas().stream())
                .toList();
    }

    private void updateShards(RoutingTable table) {
        for (Shard shard : shards.values()) {
            if (!shard.isIn(table)) {
                shards.values().remove(shard);
                shard.close();
            }
        }
        table.active().forEach(node -> shards.computeIfAbsent(node.id(), id -> new Shard(fleet, node)));
    }

    private void poll() {
        if (!loop.isClosed()) {
            loop.schedule(POLL_INTERVAL_NANOS, this::poll);
            RoutingTable table = loop.table();
            updateShards(table);
            shards.values().forEach(shard -> shard.poll(table));
        }
    }

    private void warnIfIneffective() {
        List<String> zones = Stream.concat(
                        shards.values().stream().map(Shard::primaryZone),
                        replicas().stream().map(RedisReplica::zone))
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .sorted()
                .toList();
        if (fleet.table().membership() == null && replicas().isEmpty()) {
            LOG.warn("no replicas were found, so all reads go to primaries: add replicas, or remove the read policy");
        } else if (policy.zone() != null && !zones.contains(policy.zone())) {
            LOG.warn(
                    "no server is in this router's zone {} (known zones: {}), so all reads go to primaries: correct the zone, or set readPolicy.serverZones",
                    Formatting.quoted(policy.zone()),
                    zones);
        }
    }
}
