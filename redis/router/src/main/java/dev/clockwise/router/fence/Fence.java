package dev.clockwise.router.fence;

import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version below which a server lets no router or mover in. It is kept under a reserved key as {@code VERSION RUN CHECK}.
 *
 * <p>The run id shows whether the server was restarted since, perhaps with an old fence. The check digits distinguish a true fence
 * from what a client's script wrote. Any other value counts as no fence. Only {@link FenceCheck#keep} removes a value with
 * right check digits. Stateless.
 */
public final class Fence {

    /** The key under which a server keeps it. No client may use it. */
    public static final String KEY = "clockwise:fence";

    /** The version of a value that is no true fence. */
    public static final long NONE = -1;

    /** Begins the value while somebody is about to write a fence. */
    static final String CLAIM = "claim ";

    private static final Pattern FORM = Pattern.compile("((0|[1-9][0-9]{0,18}) [!-~]+) (\\S+)");

    /**
     * Takes the new fence, and a claim or nothing. Returns the key's value after the call.
     *
     * <p>A lost fence may have been higher than the caller knows. So the caller first gets a claim, and then asks the store.
     * If the claim is still there after that, nobody has raised the fence meanwhile.
     *
     * <p>A full server refuses {@code SET}, unless the script has written before. {@code PERSIST} is such a write.
     */
    private static final String RAISE = """
            -- clockwise:fence
            local function set(value) redis.pcall('PERSIST', KEYS[1]) redis.call('SET', KEYS[1], value) return value end
            local found = redis.pcall('GETRANGE', KEYS[1], 0, 99)
            if type(found) ~= 'string' then found = '' end
            local new, run = ARGV[1]:match('^(%d+) (%S+)')
            local old, oldRun, check = found:match('^(%d+) ([!-~]+) (%S+)$')
            local isVersion = old and not old:match('^0.') and (#old < 19 or (#old == 19 and old <= '9223372036854775807'))
            if isVersion and check == redis.sha1hex(old .. ' ' .. oldRun):sub(1, 8) then
              if #old > #new or (#old == #new and old > new) then return found end
              if oldRun == run then return set(ARGV[1]) end
            end
            if #found > 90 or not found:match('^claim %d+%.%d+$') then
              return set('claim ' .. table.concat(redis.call('TIME'), '.'))
            end
            return found == ARGV[2] and set(ARGV[1]) or found""";

    /** Takes the expected value and the new one. Returns the key's value after the call. */
    private static final String REPLACE = """
            local found = redis.call('GETRANGE', KEYS[1], 0, 99)
            if found ~= ARGV[1] then return found end
            redis.pcall('PERSIST', KEYS[1]) redis.call('SET', KEYS[1], ARGV[2]) return ARGV[2]""";

    private static final int MOST_CLAIMS = 3;

    private Fence() {}

    /** The value of a true fence at the server with this run id. */
    public static String text(long version, String runId) {
        String facts = version + " " + runId;
        return facts + " " + checkDigits(facts);
    }

    /** The version in a value of the key; {@link #NONE} if it is no true fence. */
    public static long versionOf(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches() || !form.group(3).equals(checkDigits(form.group(1)))) {
            return NONE;
        }
        return Math.max(NONE, Long.parseUnsignedLong(form.group(2)));
    }

    private static String checkDigits(String facts) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(Words.word(facts)), 0, 4);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java offers no SHA-1", e);
        }
    }

    /**
     * Raises the fence to a version that is published. Call it in the connection's event loop. It asks the store only if the
     * server has no true fence of its present run.
     *
     * @return the fence after the call, which is higher if somebody has published since
     */
    public static CompletableFuture<Long> raise(NodeConnection connection, long version) {
        if (!(connection.lastStep() instanceof Fencing fencing)) {
            throw new IllegalArgumentException("only a connection that obeys fences can raise one");
        }
        return connection
                .connectNow()
                .thenCompose(
                        greeted -> new Raising(NodeClient.over(connection), fencing::storedVersion, connection.runId())
                                .to(version));
    }

    /** What is needed to raise the fence of one server. */
    record Raising(NodeClient server, Supplier<CompletableFuture<Long>> store, String runId) {

        CompletableFuture<Long> to(long version) {
            return to(version, "", MOST_CLAIMS);
        }

        private CompletableFuture<Long> to(long version, String claim, int claimsLeft) {
            byte[][] words = Words.command("EVAL", RAISE, 1, KEY, text(version, runId), claim);
            return server.ask(words).thenApply(Fence::textOf).thenCompose(found -> {
                long fence = versionOf(found);
                if (fence >= version) {
                    return CompletableFuture.completedFuture(fence);
                }
                if (claimsLeft == 0) {
                    throw new IllegalStateException("the fence does not stay: look for a script that writes " + KEY);
                }
                return store.get().thenCompose(stored -> to(Math.max(version, stored), found, claimsLeft - 1));
            });
        }
    }

    /** The command that reads it. A forged value may be huge, so only its beginning is read. */
    public static byte[][] reading() {
        return Words.command("GETRANGE", KEY, "0", "99");
    }

    /** The command that writes another value, if the fence is still as expected. */
    static byte[][] replacing(String expected, String value) {
        return Words.command("EVAL", REPLACE, "1", KEY, expected, value);
    }

    /** The text of a reply; empty if it has none. */
    static String textOf(Value reply) {
        return reply instanceof Value.Text text ? new String(text.bytes(), StandardCharsets.UTF_8) : "";
    }
}
