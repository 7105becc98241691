package dev.clockwise.router.health;

import java.util.Locale;

/** Why keys are unavailable or at risk. The labels appear in metrics and JSON, and must not change. */
public enum HealthCause {
    /** The router cannot connect to a node. */
    NODE_DOWN,
    /** A node of a replicated topology has lost its data by a flush or a restart. */
    NODE_FLUSHED,
    /** A node answers with an error such as {@code OOM}, whatever the key. */
    NODE_REFUSES,
    /** No node has a weight above 0. */
    NO_OWNER,
    /** No in-sync copy of a key is reachable. */
    NO_IN_SYNC_COPY,
    /** Fewer copies of a key are in sync than a write needs. */
    WRITE_QUORUM,
    /** A replica is not in sync, or a replica of a Redis Cluster has failed. */
    REPLICA_OUT_OF_SYNC,
    /** A move has kept commands held past its deadline. */
    MOVE_STUCK,
    /** The router cannot read, or has rejected, the current topology. */
    STALE_TOPOLOGY,
    /** Slots of a Redis Cluster have no owner with an address. */
    UNCOVERED_SLOTS,
    /** A node of a Redis Cluster answers {@code CLUSTERDOWN}. */
    CLUSTER_DOWN,
    /** A seed belongs to another Redis Cluster. */
    FOREIGN_SEED,
    /** A Sentinel cannot be queried. */
    SENTINEL_UNREACHABLE,
    /** The Sentinels of a node name different primaries. */
    SENTINEL_DISAGREEMENT,
    /** The router cannot rule out that it has missed a failover, so it refuses reads that could be stale. */
    ISOLATED,
    /** The topology store of a replicated fleet rejects this router's writes, so it cannot publish a failover. */
    STORE_UNWRITABLE,
    /** The server at a node's address is not used, because its data is another node's or is of unknown origin. */
    WRONG_SERVER,
    /** The server at an unreplicated node's address is used, although its data is of unknown origin. */
    UNVERIFIED_SERVER,
    /** A node's host name resolves only to an unusable server, so the router still uses its previous address. */
    STALE_ADDRESS,
    /** No seed in the address of a Redis Cluster is one of its members, so a restarted router could not find it. */
    STALE_SEEDS,
    /** A password or certificate file is unusable or is rejected, so a new connection or a restart could fail. */
    CREDENTIALS,
    /** An unreplicated node's server restarted empty or was flushed directly within the last hour. It is still used. */
    DATA_LOST;

    /** Returns the name in metrics and JSON, such as {@code node-down}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
