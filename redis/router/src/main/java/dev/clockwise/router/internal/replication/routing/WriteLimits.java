package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.LargeKeyGuard;
import dev.clockwise.router.internal.replication.Replicator;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import java.util.Arrays;
import java.util.List;

/**
 * Rejects writes that cannot be replicated, because they would make a key too large or would fail on a replica that is
 * out of memory. Stateless.
 */
final class WriteLimits {
    private WriteLimits() {}

    static void check(Command command, List<byte[]> keys, Replicator replicator, Membership membership) {
        CommandSpec spec = command.spec();
        Request request = command.request();
        if (!spec.mayIncreaseMemory() || keys.isEmpty()) {
            return;
        }
        LargeKeyGuard largeKeyGuard = replicator.largeKeys();
        for (int i = 1;
                request.frame().readableBytes() > largeKeyGuard.maxKeyBytes() && i < request.argumentCount();
                i++) {
            largeKeyGuard.checkValueSize(
                    keys.get(spec.routingMode() == RoutingMode.SPLIT ? (i - 1) / spec.keyStep() : 0),
                    request.length(i));
        }
        growingKeys(spec, keys).forEach(largeKeyGuard::checkCanGrow);
        Holder fullReplica = replicator.findFullReplica(membership, keys);
        if (fullReplica != null) {
            throw new RefusedException(ErrorPrefix.OOM
                    .error("command not allowed when used memory > 'maxmemory' at " + fullReplica
                            + ", a replica of this key: nothing was sent")
                    .withRemedy("delete keys, or raise its maxmemory"));
        }
    }

    /** Returns the keys that a command may grow. The command only reads, shrinks or replaces its other keys. */
    private static List<byte[]> growingKeys(CommandSpec spec, List<byte[]> keys) {
        boolean targetIsSource =
                keys.size() > 1 && keys.stream().skip(1).anyMatch(key -> Arrays.equals(key, keys.get(0)));
        if (spec.has(CommandTrait.MOVES_LIST_ELEMENT)) {
            return targetIsSource ? List.of() : keys.subList(1, 2);
        }
        return switch (spec.id()) {
            case SUNIONSTORE, ZUNIONSTORE -> targetIsSource ? keys.subList(0, 1) : List.of();
            case PFMERGE -> keys.subList(0, 1);
            default ->
                spec.kind() == CommandKind.OVERWRITE || spec.has(CommandTrait.ADDS_NO_ELEMENTS) ? List.of() : keys;
        };
    }
}
