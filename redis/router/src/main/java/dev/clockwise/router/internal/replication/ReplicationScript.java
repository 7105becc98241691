package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.fence.Sha1;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.script.LuaSource;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the operations of {@code node.lua}, the server-side part of the replication protocol. A {@link Holder} is a
 * server that stores copies of keys. Use {@link ReplicationException#of} to classify a failure.
 */
public final class ReplicationScript {

    /** The maximum number of keys in one read or write operation. */
    static final int MAX_BATCH_KEYS = 256;

    private static final int VERSION_DIGITS = 19;
    private static final byte[] SOURCE = RespConversions.toArgument(source());
    private static final byte[] SHA = RespConversions.toArgument(Sha1.hex(SOURCE));
    private static final byte[] EVAL = RespConversions.toArgument("EVAL");
    private static final byte[] EVALSHA = RespConversions.toArgument("EVALSHA");
    private static final byte[] NO_KEYS = {'0'};
    private static final byte[][] READ_SEQUENCE = RespConversions.command("HGET", ReservedKeys.REPLICATION, "number");

    /**
     * A server's replication status.
     *
     * @param hints the number of keys recorded for an out-of-sync node
     * @param hintsComplete false if some hints were lost or could not be stored
     * @param resyncedKeys the number of keys that a resync has delivered under this version
     * @param progressCounter increases while a resync is running
     * @param full whether the server is at {@code maxmemory} and cannot evict
     */
    public record Report(long hints, boolean hintsComplete, long resyncedKeys, long progressCounter, boolean full) {}

    private ReplicationScript() {}

    /** Returns the text of the script. Its first line identifies the script in a server's slow log. */
    public static String source() {
        return "-- clockwise:replication\n" + LuaSource.load(ReplicationScript.class, "node.lua");
    }

    /**
     * Checks the server's {@link Incarnation} (an id that changes on each restart or flush) and raises its topology
     * version. This is required before the first write under that version (rule K2 in specs/design/replication.md). Uses
     * EVAL rather than EVALSHA, so that the script is certain to run before the commands pipelined after it.
     */
    public static CompletableFuture<Report> recordVersion(NodeClient client, Membership membership, Holder holder) {
        return eval(client, buildCommand("enter", membership, holder, List.of()))
                .thenApply(ReplicationScript::parseReport);
    }

    /**
     * Like {@link #recordVersion}, but also stores the list of servers that this router cannot reach, for other routers
     * to read.
     */
    static CompletableFuture<Report> poll(NodeClient client, Membership membership, Holder holder, String router) {
        List<byte[]> arguments = List.of(
                RespConversions.toArgument(router),
                RespConversions.toArgument(String.join(" ", membership.unreachableServers())));
        return call(client, "poll", membership, holder, arguments).thenApply(ReplicationScript::parseReport);
    }

    /** Fetches the unreachable servers that each router has reported in its recent polls. */
    static CompletableFuture<Value> fetchRouterReports(NodeClient client) {
        return evalUnversioned(client, "routers");
    }

    /**
     * Maps a client script's SHA to the SHA of its replication wrapper, so that other routers can look it up. Runs in
     * order with other calls on the connection.
     */
    public static CompletableFuture<Value> registerScript(NodeClient client, String sha, String wrappedSha) {
        return evalUnversioned(client, "script", sha, wrappedSha);
    }

    /** Fetches the sequence number of the server's last take. Any failure results in a value that is not text. */
    static CompletableFuture<Value> readSequence(NodeClient client) {
        return client.send(READ_SEQUENCE).exceptionally(error -> new Value.Nothing());
    }

    /** Records that a resync of this server is making progress, for other routers to see. */
    static CompletableFuture<Report> reportResyncProgress(
            NodeClient client, Membership membership, Holder holder, long keys) {
        return call(client, "report", membership, holder, List.of(RespConversions.toArgument(keys)))
                .thenApply(ReplicationScript::parseReport);
    }

    private static Report parseReport(Value reply) {
        long[] counts = ((Value.Values) reply)
                .values().stream()
                        .mapToLong(count -> ((Value.Number) count).number())
                        .toArray();
        return new Report(counts[0], counts[0] == counts[1], counts[2], counts[3], counts[4] == 1);
    }

    /**
     * Stores an incarnation unless the server has one for its current run id. Returns the current and the previous
     * incarnation.
     */
    static CompletableFuture<Value> claim(
            NodeClient client, String incarnation, String publishedIncarnation, String obsoleteState) {
        return evalUnversioned(client, "claim", incarnation, publishedIncarnation, obsoleteState);
    }

    private static CompletableFuture<Value> evalUnversioned(NodeClient client, String... arguments) {
        return eval(client, RespConversions.command(EVAL, SOURCE, NO_KEYS, List.of(arguments)));
    }

    /** Runs an operation with EVALSHA. It is resent after a script cache miss, so it may run after later calls. */
    static CompletableFuture<Value> call(
            NodeClient client, String operation, Membership membership, Holder holder, List<byte[]> arguments) {
        byte[][] command = buildCommand(operation, membership, holder, arguments);
        return client.send(command)
                .thenCompose(reply ->
                        reply instanceof Value.Error error && error.text().startsWith("NOSCRIPT")
                                ? eval(client, command)
                                : CompletableFuture.completedFuture(ReplicationException.throwIfError(reply)));
    }

    private static CompletableFuture<Value> eval(NodeClient client, byte[][] command) {
        byte[][] evalCommand = command.clone();
        evalCommand[0] = EVAL;
        evalCommand[1] = SOURCE;
        return client.send(evalCommand).thenApply(ReplicationException::throwIfError);
    }

    private static byte[][] buildCommand(
            String operation, Membership membership, Holder holder, List<byte[]> arguments) {
        String version = Long.toString(membership.version());
        String padded = "0".repeat(VERSION_DIGITS - version.length()) + version;
        return RespConversions.command(
                EVALSHA,
                SHA,
                NO_KEYS,
                operation,
                holder.member().incarnation(),
                padded,
                membership.hintsSinceVersion(),
                arguments);
    }
}
