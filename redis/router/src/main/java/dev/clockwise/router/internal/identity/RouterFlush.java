package dev.clockwise.router.internal.identity;

import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fence.ReservedHashes;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Records on a server that a router has flushed it, so that no router's {@link DataLossDetector} reports the flush.
 *
 * <p>The record follows the flush as a separate command. A full server would reject a transaction with both, and either a
 * transaction or a script would make the flush block Redis 7.4 and newer.
 */
public final class RouterFlush {

    private RouterFlush() {}

    /**
     * Writes the record. The caller must just have sent the flush on {@code flushed}.
     *
     * @param database0 a connection to database 0 of the same server, which may be {@code flushed}
     * @return a future that never fails, because the flush does not depend on its record
     */
    public static CompletableFuture<?> record(NodeConnection flushed, NodeConnection database0) {
        CompletableFuture<Boolean> answered = flushed.database() == 0
                ? write(flushed)
                : flushed.client().send(RespConversions.command("PING")).handle((reply, error) -> false);
        // A long flush may outlast the reply timeout, which closes the connection with the commands behind the flush.
        return answered.thenCompose(done -> done ? answered : write(database0));
    }

    /** Returns a future with whether the server has answered. */
    private static CompletableFuture<Boolean> write(NodeConnection connection) {
        return ReservedHashes.set(connection.client(), ReservedKeys.REPLICATION, Map.of(Mark.FLUSHED, "1"))
                .handle((reply, error) ->
                        error == null || NodeClient.CommandFailure.of(error).isErrorReply());
    }
}
