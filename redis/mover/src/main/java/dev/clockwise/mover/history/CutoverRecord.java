package dev.clockwise.mover.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.fence.Sha1;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What the servers record about a cutover, so that any later process can finish its cleanup safely.
 *
 * <p>With one database, the fence is the whole record, because it is flushed together with the keys. With several, a
 * FLUSHDB removes either without the other. The mover then also loads comments into each server's script cache, which
 * survives flushes and evictions. They contain the server's flush counters, so a flush makes their lookup fail.
 *
 * @param databases the fleet's database count
 * @param holdVersion the version that paused commands for the cutover
 */
public record CutoverRecord(int databases, long holdVersion) {

    private static final List<String> FLUSH_COMMANDS = List.of("flushall", "flushdb", "swapdb", "replicaof", "slaveof");

    public static CutoverRecord of(Revision hold) {
        return new CutoverRecord(hold.topology().databases(), hold.version());
    }

    /** Returns how often a server has run commands that can discard its keys. */
    public static long flushCount(InfoReply commandStats) {
        return FLUSH_COMMANDS.stream()
                .mapToLong(command -> commandStats.number("cmdstat_" + command))
                .sum();
    }

    /** Returns whether a flush of the fleet's keys always removes the fence too, and vice versa. */
    public boolean isFenceSufficient() {
        return databases == 1;
    }

    /**
     * Writes the record during the hold. Fails if the server has been flushed, or has run SWAPDB, since
     * {@code initialStats}.
     */
    public CompletableFuture<?> write(AsyncNodeClient server, InfoReply initialStats) {
        return CompletableFuture.allOf(
                server.info("commandstats").thenAccept(stats -> {
                    if (flushCount(stats) != flushCount(initialStats)) {
                        throw MoveException.retryable(
                                AsyncNodeClient.describe(server.node()) + " was flushed, or has run SWAPDB");
                    }
                }),
                server.execute("SCRIPT", "LOAD", intactComment(initialStats)),
                server.execute("SCRIPT", "LOAD", participantComment(initialStats)));
    }

    /** Returns whether a new owner is known to have had no restart, and no flush of any database, since the cutover. */
    public CompletableFuture<Boolean> isIntact(AsyncNodeClient owner) {
        return owner.hasFenceSinceRestart(holdVersion)
                .thenCompose(fenced -> !fenced || isFenceSufficient()
                        ? completedFuture(fenced)
                        : owner.info("commandstats").thenCompose(stats -> exists(owner, intactComment(stats))));
    }

    /** Returns whether a source may still have originals, whatever its fence says. */
    public CompletableFuture<Boolean> awaitsCleanup(AsyncNodeClient source) {
        return isFenceSufficient()
                ? completedFuture(false)
                : source.info("commandstats")
                        .thenCompose(stats -> exists(source, participantComment(stats)))
                        .thenCombine(
                                exists(source, comment("cleaned")), (participant, cleaned) -> participant && !cleaned);
    }

    /** Records that a source has no originals left. */
    public CompletableFuture<?> markCleaned(AsyncNodeClient source) {
        return isFenceSufficient() ? completedFuture(null) : source.execute("SCRIPT", "LOAD", comment("cleaned"));
    }

    private String intactComment(InfoReply stats) {
        return comment("flushes " + flushCount(stats));
    }

    /** After a FLUSHALL, the server has no originals, and its keys may be someone else's. */
    private String participantComment(InfoReply stats) {
        return comment("participant " + stats.number("cmdstat_flushall"));
    }

    private String comment(String state) {
        return "-- cutover " + holdVersion + " " + state;
    }

    private static CompletableFuture<Boolean> exists(AsyncNodeClient server, String script) {
        return server.execute("SCRIPT", "EXISTS", Sha1.hex(script.getBytes(UTF_8)))
                .thenApply(reply -> RespConversions.listOf(reply).contains(new Value.Number(1)));
    }
}
