package dev.clockwise.router.redis;

import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.hot.KeySamples;
import dev.clockwise.router.hot.NearCache;
import dev.clockwise.router.replication.ReplicationMeter;
import dev.clockwise.router.replication.ScriptCatalog;
import org.jspecify.annotations.Nullable;

/**
 * What all event loops of a router share.
 *
 * @param onNewerVersion runs when a server has seen a version that the router lacks
 * @param nearCache null if there is none
 */
record SharedParts(
        LearnedCommands learned,
        Scripts scripts,
        ScriptCatalog wrappedScripts,
        Clients clients,
        MoveWaits waits,
        ReplicationMeter replication,
        Runnable onNewerVersion,
        KeySamples samples,
        @Nullable NearCache nearCache) {}
