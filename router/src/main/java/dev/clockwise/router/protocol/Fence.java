package dev.clockwise.router.protocol;

import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeProtocol;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The version of the topology below which a node lets no router in, kept at the node under a reserved key: a router that
 * missed a change finds it when it connects, and sends nothing to that node until it has caught up. A node without a
 * fence lets all in.
 *
 * <p>A client's script can write the key too. A true fence is raised only after its version was published. So a fence is
 * false if it is above what the store has <em>after</em> the fence was read. Stateless.
 */
public final class Fence {

    /** The key under which a node keeps it: a number in decimal digits. No client may use it. */
    public static final String KEY = "clockwise:fence";

    private static final Pattern NUMBER = Pattern.compile("\\$[0-9]+\\r\\n([0-9]{1,18})\\r\\n");
    private static final Pattern ABSENT = Pattern.compile("(\\$-1|_)\\r\\n");

    private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

    /** Stands for each value that is no number. */
    private static final String NO_NUMBER = "no number";

    private static final String COMPARE_AND_SET = """
            local found = redis.pcall('GET', KEYS[1])
            if type(found) ~= 'string' or #found > 18 or not found:match('^%d+$') then found = 'no number' end
            if found ~= ARGV[1] then return 0 end
            redis.call('SET', KEYS[1], ARGV[2])
            return 1""";

    private Fence() {}

    /** Accepts or refuses a connection, by what the node answered to GET. */
    static void obey(NodeProtocol.Greeting greeting, String reply) {
        Matcher number = NUMBER.matcher(reply);
        if (number.matches()) {
            obeyNumber(greeting, number.group(1));
        } else if (ABSENT.matcher(reply).matches()) {
            greeting.accepted();
        } else if (reply.startsWith("$") || reply.startsWith("-WRONGTYPE ") || reply.startsWith("-TOOLARGE ")) {
            askStore(greeting, 0, stored -> correct(greeting, NO_NUMBER, stored));
        } else if (reply.startsWith("-NOAUTH ")) {
            greeting.refused(
                    "it wants a password: write redis://:PASSWORD@HOST:PORT, or redis://USER:PASSWORD@HOST:PORT, as its address");
        } else {
            greeting.refused("it does not tell its fence (GET " + KEY + " answered " + Failure.shown(reply) + ")");
        }
    }

    private static void obeyNumber(NodeProtocol.Greeting greeting, String digits) {
        long fence = Long.parseLong(digits);
        if (fence <= greeting.topologyVersion()) {
            greeting.accepted();
            return;
        }
        askStore(greeting, fence, stored -> {
            if (fence > stored) {
                correct(greeting, digits, stored);
            } else {
                decide(greeting, fence);
            }
        });
    }

    /** If the store cannot be asked, {@code fence} holds. */
    private static void askStore(NodeProtocol.Greeting greeting, long fence, Consumer<Long> then) {
        CompletableFuture<?> unused = greeting.storedVersion().whenComplete((stored, problem) -> {
            if (problem == null) {
                then.accept(stored);
            } else {
                decide(greeting, fence);
            }
        });
    }

    private static void correct(NodeProtocol.Greeting greeting, String found, long stored) {
        greeting.send(RedisProtocol.step(
                greeting,
                reply -> {
                    if (!reply.startsWith(":0")) {
                        LOG.warn(
                                "the fence at {} was {}, but the newest version is {}: it is ignored and {}; look for a script that writes {}",
                                greeting.address(),
                                found,
                                stored,
                                reply.startsWith(":1") ? "corrected" : "not corrected (" + Failure.shown(reply) + ")",
                                KEY);
                    }
                    // A change may have been published meanwhile, and the false fence kept it from raising the true
                    // one.
                    askStore(
                            greeting,
                            found.equals(NO_NUMBER) ? stored : Math.max(stored, Long.parseLong(found)),
                            now -> {
                                if (now > stored) {
                                    correct(greeting, Long.toString(stored), now);
                                } else {
                                    decide(greeting, stored);
                                }
                            });
                },
                "EVAL",
                COMPARE_AND_SET,
                "1",
                KEY,
                found,
                Long.toString(stored)));
    }

    private static void decide(NodeProtocol.Greeting greeting, long fence) {
        long version = greeting.topologyVersion();
        if (fence <= version) {
            greeting.accepted();
        } else {
            greeting.refused("it is fenced at version " + fence + ", and this router knows version " + version
                    + " only: it waits until it has the newer topology");
        }
    }
}
