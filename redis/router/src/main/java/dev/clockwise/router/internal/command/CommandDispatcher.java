package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.channels.SubscriberCounts;
import dev.clockwise.router.internal.channels.SubscriptionHub;
import dev.clockwise.router.internal.command.aggregate.ConfigCommands;
import dev.clockwise.router.internal.command.aggregate.Modules;
import dev.clockwise.router.internal.command.aggregate.ReplyMerger;
import dev.clockwise.router.internal.command.aggregate.SlowLog;
import dev.clockwise.router.internal.command.blocking.BlockingCommands;
import dev.clockwise.router.internal.command.scan.ElementScans;
import dev.clockwise.router.internal.command.scan.KeyListing;
import dev.clockwise.router.internal.command.session.LocalCommands;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.ReplyAggregation;

/** Dispatches each command to the handler for its category. Confined to one event loop. */
final class CommandDispatcher {
    private final LocalCommands local;
    private final BlockingCommands blocking;
    private final SubscriptionHub hub;
    private final KeyListing listing = new KeyListing();

    CommandDispatcher(LocalCommands local, BlockingCommands blocking, SubscriptionHub hub) {
        this.local = local;
        this.blocking = blocking;
        this.hub = hub;
    }

    /**
     * Executes a command, or throws if it is rejected or must wait for resharding. The caller keeps its reference to
     * the request.
     */
    void dispatch(RedisClient client, Command command, Backend backend) {
        if (backend.planner().requiresIsolation(command.spec(), command.routingMode())) {
            command.session().suspendUntilReplied();
        }
        switch (command.routingMode()) {
            case KEYED, SPLIT, ANY, CHANNEL -> backend.send(command, ReplyMerger::join);
            case EVERY -> broadcast(command, backend);
            case SCAN -> listing.scan(command, backend);
            case ELEMENT_SCAN -> ElementScans.send(command, backend);
            case TRANSACTION -> client.transaction().serve(command, backend);
            case BLOCKING -> blocking.serve(command, backend);
            case SUBSCRIBE ->
                client.subscriptions()
                        .serve(hub, backend.planner().table(), command.spec(), command.request(), command.pending());
            case LOCAL -> local.serve(client, command, backend.planner().table());
            case REFUSED ->
                throw new RefusedException(RouterError.of(command.spec().refusal()));
        }
    }

    private void broadcast(Command command, Backend backend) {
        CommandSpec spec = command.spec();
        // Commands whose replies are merged with ReplyAggregation.FIRST modify the nodes, for example FLUSHALL and
        // SCRIPT LOAD.
        if (spec.aggregation() == ReplyAggregation.FIRST || spec.id() == CommandId.DBSIZE) {
            backend.planner().holdDuringCutover();
        }
        switch (spec.id()) {
            case KEYS -> listing.handleKeys(command, backend);
            case RANDOMKEY -> listing.randomKey(command, backend);
            case SLOWLOG_GET -> SlowLog.get(command, backend);
            case MODULE_LIST -> Modules.list(command, backend);
            case CONFIG_GET -> {
                if (!ConfigCommands.tryAnswerLocally(command)) {
                    backend.send(command, ReplyMerger::join);
                }
            }
            case PUBSUB_NUMSUB, PUBSUB_SHARDNUMSUB -> {
                if (!SubscriberCounts.trySend(command, backend)) {
                    backend.send(command, ReplyMerger::join);
                }
            }
            case CONFIG_SET -> ConfigCommands.set(command, backend);
            default -> backend.send(command, ReplyMerger::join);
        }
    }
}
