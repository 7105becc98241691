package dev.clockwise.router.replication;

import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fence.Sha1;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Calls the steps of {@code node.lua} at one server, under one version. {@link StepException#of} classifies a failure. Stateless. */
public final class NodeScript {

    /** A take or a put names at most so many keys. */
    static final int MOST_KEYS = 256;

    private static final int VERSION_DIGITS = 19;
    private static final byte[] SOURCE = Words.word(source());
    private static final byte[] SHA = Words.word(Sha1.hex(SOURCE));
    private static final byte[] EVAL = Words.word("EVAL");
    private static final byte[] EVALSHA = Words.word("EVALSHA");
    private static final byte[] NO_KEYS = {'0'};

    /**
     * What a server reports.
     *
     * @param hints so many hints it has
     * @param hintsComplete false if it has lost or refused some
     * @param refilled so many keys a refill has brought under this version
     * @param reports rises while a refill runs
     * @param full whether it is at its {@code maxmemory}, and cannot evict
     */
    public record Report(long hints, boolean hintsComplete, long refilled, long reports, boolean full) {}

    private NodeScript() {}

    /** Returns the text of the script. Its first line names it in a server's slow log. */
    public static String source() {
        return "-- clockwise:replication\n" + LuaSource.load("elements.lua") + LuaSource.load("node.lua");
    }

    /**
     * K2: checks the incarnation, and raises the server's version. It sends the script's text, so it cannot miss the script
     * cache, and a command that is sent behind it finds the version raised.
     */
    public static CompletableFuture<Report> enter(NodeClient link, Membership under, Holder at) {
        return eval(link, words("enter", under, at, List.of())).thenApply(NodeScript::report);
    }

    /** Like {@link #enter}, and tells other routers which servers this one cannot reach. */
    static CompletableFuture<Report> poll(NodeClient link, Membership under, Holder at, String router) {
        List<byte[]> arguments = List.of(Words.word(router), Words.word(String.join(" ", under.unreachableServers())));
        return call(link, "poll", under, at, arguments).thenApply(NodeScript::report);
    }

    /** Returns what the routers have reported in their recent polls. */
    static CompletableFuture<Value> routers(NodeClient link) {
        return evalUnversioned(link, "routers");
    }

    /** Records the SHA of a client script's wrapped form, for other routers. It keeps its place among other calls. */
    public static CompletableFuture<Value> registerScript(NodeClient link, String sha, String wrappedSha) {
        return evalUnversioned(link, "script", sha, wrappedSha);
    }

    /** Returns what {@link #registerScript} has recorded at a server; a null reply if there is nothing. */
    public static CompletableFuture<Value> findScript(NodeClient link, String sha) {
        return link.ask("HGET", ReservedKeys.REPLICATION, "script " + sha);
    }

    /** Tells other routers that a refill of this server is running. */
    static CompletableFuture<Report> reportRefill(NodeClient link, Membership under, Holder at, long keys) {
        return call(link, "report", under, at, List.of(Words.word(keys))).thenApply(NodeScript::report);
    }

    private static Report report(Value reply) {
        long[] counts = ((Value.Values) reply)
                .values().stream()
                        .mapToLong(count -> ((Value.Number) count).number())
                        .toArray();
        return new Report(counts[0], counts[0] == counts[1], counts[2], counts[3], counts[4] == 1);
    }

    /** Returns the incarnation and the one before it. It writes this one, unless the server has one of its present run. */
    static CompletableFuture<Value> claim(NodeClient link, String incarnation, String published) {
        return evalUnversioned(link, "claim", incarnation, published);
    }

    private static CompletableFuture<Value> evalUnversioned(NodeClient link, String... arguments) {
        return eval(link, Words.command(EVAL, SOURCE, NO_KEYS, List.of(arguments)));
    }

    /** Runs a step. Nothing may rely on its place among other calls, because it is sent again after a miss of the script cache. */
    static CompletableFuture<Value> call(
            NodeClient link, String step, Membership under, Holder at, List<byte[]> arguments) {
        byte[][] words = words(step, under, at, arguments);
        return link.send(words)
                .thenCompose(reply ->
                        reply instanceof Value.Error error && error.text().startsWith("NOSCRIPT")
                                ? eval(link, words)
                                : CompletableFuture.completedFuture(StepException.unlessError(reply)));
    }

    private static CompletableFuture<Value> eval(NodeClient link, byte[][] words) {
        byte[][] whole = words.clone();
        whole[0] = EVAL;
        whole[1] = SOURCE;
        return link.send(whole).thenApply(StepException::unlessError);
    }

    private static byte[][] words(String step, Membership under, Holder at, List<byte[]> arguments) {
        String version = Long.toString(under.version());
        String padded = "0".repeat(VERSION_DIGITS - version.length()) + version;
        return Words.command(
                EVALSHA, SHA, NO_KEYS, step, at.member().incarnation(), padded, under.hintsSince(), arguments);
    }
}
