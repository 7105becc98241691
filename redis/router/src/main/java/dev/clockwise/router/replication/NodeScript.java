package dev.clockwise.router.replication;

import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fence.Sha1;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls the steps of {@code node.lua} at one server, under one version. Results fail with {@link StepException}. Stateless. */
public final class NodeScript {

    /** A take or a put names at most so many keys. */
    static final int MOST_KEYS = 256;

    private static final int VERSION_DIGITS = 19;
    private static final byte[] SOURCE = text(source());
    private static final byte[] SHA = text(Sha1.hex(SOURCE));
    private static final byte[] EVAL = InternalCommand.bytes("EVAL");
    private static final byte[] EVALSHA = InternalCommand.bytes("EVALSHA");
    private static final byte[] NO_KEYS = {'0'};

    /** The words before a step's own arguments. */
    private static final int HEAD = 7;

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
    public static CompletableFuture<Report> enter(Link link, Membership under, Holder at) {
        return eval(link, words("enter", under, at, List.of())).thenApply(NodeScript::report);
    }

    /** Like {@link #enter}, and tells other routers which servers this one cannot reach. */
    static CompletableFuture<Report> poll(Link link, Membership under, Holder at, String router) {
        List<byte[]> arguments = List.of(text(router), text(String.join(" ", under.unreachableServers())));
        return call(link, "poll", under, at, arguments).thenApply(NodeScript::report);
    }

    /** Returns what the routers have reported in their recent polls. */
    static CompletableFuture<Value> routers(Link link) {
        return evalUnversioned(link, "routers");
    }

    /** Records the SHA of a client script's wrapped form, for other routers. It keeps its place among other calls. */
    public static CompletableFuture<Value> registerScript(Link link, String sha, String wrappedSha) {
        return evalUnversioned(link, "script", sha, wrappedSha);
    }

    /** Returns what {@link #registerScript} has recorded at a server; a null reply if there is nothing. */
    public static CompletableFuture<Value> findScript(Link link, String sha) {
        return link.ask("HGET", ReservedKeys.REPLICATION, "script " + sha);
    }

    /** Tells other routers that a refill of this server is running. */
    static CompletableFuture<Report> reportRefill(Link link, Membership under, Holder at, long keys) {
        return call(link, "report", under, at, List.of(number(keys))).thenApply(NodeScript::report);
    }

    private static Report report(Value reply) {
        long[] counts = ((Value.Values) reply)
                .values().stream()
                        .mapToLong(count -> ((Value.Number) count).number())
                        .toArray();
        return new Report(counts[0], counts[0] == counts[1], counts[2], counts[3], counts[4] == 1);
    }

    /** Returns the incarnation and the one before it. It writes this one, unless the server has one of its present run. */
    static CompletableFuture<Value> claim(Link link, String incarnation, String published) {
        return evalUnversioned(link, "claim", incarnation, published);
    }

    private static CompletableFuture<Value> evalUnversioned(Link link, String... arguments) {
        return eval(
                link,
                Stream.concat(
                                Stream.of(EVAL, SOURCE, NO_KEYS),
                                Stream.of(arguments).map(NodeScript::text))
                        .toArray(byte[][]::new));
    }

    /** Runs a step. Nothing may rely on its place among other calls, because it is sent again after a miss of the script cache. */
    static CompletableFuture<Value> call(Link link, String step, Membership under, Holder at, List<byte[]> arguments) {
        byte[][] words = words(step, under, at, arguments);
        return link.send(words)
                .thenCompose(reply ->
                        reply instanceof Value.Error error && error.text().startsWith("NOSCRIPT")
                                ? eval(link, words)
                                : CompletableFuture.completedFuture(StepException.unlessError(reply)));
    }

    private static CompletableFuture<Value> eval(Link link, byte[][] words) {
        byte[][] whole = words.clone();
        whole[0] = EVAL;
        whole[1] = SOURCE;
        return link.send(whole).thenApply(StepException::unlessError);
    }

    private static byte[][] words(String step, Membership under, Holder at, List<byte[]> arguments) {
        String version = Long.toString(under.version());
        byte[][] words = new byte[HEAD + arguments.size()][];
        words[0] = EVALSHA;
        words[1] = SHA;
        words[2] = NO_KEYS;
        words[3] = InternalCommand.bytes(step);
        words[4] = InternalCommand.bytes(at.member().incarnation());
        words[5] = InternalCommand.bytes("0".repeat(VERSION_DIGITS - version.length()) + version);
        words[6] = number(under.hintsSince());
        for (int i = 0; i < arguments.size(); i++) {
            words[HEAD + i] = arguments.get(i);
        }
        return words;
    }

    static byte[] text(String text) {
        return InternalCommand.bytes(text);
    }

    static byte[] number(long number) {
        return InternalCommand.bytes(Long.toString(number));
    }
}
