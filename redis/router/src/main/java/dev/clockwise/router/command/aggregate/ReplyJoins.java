package dev.clockwise.router.command.aggregate;

import static dev.clockwise.router.node.RedisProtocol.isError;

import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.router.route.Plan;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.resp.RespWriter;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/** How replies of several nodes become one, for each command that goes to several. Stateless. */
public final class ReplyJoins {

    /** Joins that give a reply although some node gave an error. */
    private static final Set<Gather> TOLERANT = Set.of(Gather.MERGE, Gather.ANY, Gather.INFO);

    private ReplyJoins() {}

    /** One reply, which the caller owns. The replies of the parts stay as they are. */
    public static ByteBuf join(CommandSpec spec, Plan plan, ByteBuf[] replies, ClientContext client) {
        ByteBuf error = first(replies, true);
        if (error != null && !TOLERANT.contains(plan.join())) {
            return failed(spec, plan, replies, error, client);
        }
        return switch (plan.join()) {
            case MERGE -> merged(replies, plan.partOfKey(), client);
            case SUM -> number(replies, client, Long::sum);
            case LARGEST -> number(replies, client, Math::max);
            case FIRST, NONE, ANY, CHANCE -> firstGood(replies);
            case CONCAT -> concatenated(replies, client);
            case UNION -> united(spec, replies, client);
            case SMALLEST -> smallest(replies, client);
            case LARGEST_BY_NAME -> largestByName(replies, client);
            case AGREED -> NodeSettings.agreed(plan, replies, client);
            case INFO -> info(replies, client);
        };
    }

    /** The first reply that is an error, or the first that is none; null if there is no such. */
    private static @Nullable ByteBuf first(ByteBuf[] replies, boolean error) {
        for (ByteBuf reply : replies) {
            if (isError(reply) == error) {
                return reply;
            }
        }
        return null;
    }

    /** An error of one node; of what changes something it also says how many others did their part. */
    private static ByteBuf failed(CommandSpec spec, Plan plan, ByteBuf[] replies, ByteBuf error, ClientContext client) {
        long done = Arrays.stream(replies).filter(reply -> !isError(reply)).count();
        if (done == 0 || !isChange(spec) || error.getByte(error.readerIndex()) != '-') {
            return error.retainedDuplicate();
        }
        String text = error.toString(error.readerIndex() + 1, error.readableBytes() - 3, StandardCharsets.UTF_8);

        return client.writing(out ->
                out.error(text + "; " + done + " of " + replies.length + " " + plan.partsName() + " did their part"));
    }

    /** Whether something is done of which it matters where: to keys, or a script that each node is given. */
    private static boolean isChange(CommandSpec spec) {
        return switch (spec.kind()) {
            case OVERWRITE, MODIFY, DELETE -> true;
            case KEYLESS -> spec.gather() == Gather.FIRST;
            case READ -> false;
        };
    }

    /** What those say that can be reached: who asks wants to know above all when something is wrong. */
    private static ByteBuf info(ByteBuf[] replies, ClientContext client) {
        ByteBuf[] good = Arrays.stream(replies).filter(reply -> !isError(reply)).toArray(ByteBuf[]::new);
        return good.length == 0
                ? replies[0].retainedDuplicate()
                : InfoText.merged(good, replies.length - good.length, client);
    }

    private static ByteBuf number(ByteBuf[] replies, ClientContext client, LongBinaryOperator together) {
        long result = number(replies[0]);
        for (int i = 1; i < replies.length; i++) {
            result = together.applyAsLong(result, number(replies[i]));
        }
        long number = result;
        return client.writing(out -> out.integer(number));
    }

    static long number(ByteBuf reply) {
        if (ValueParser.parse(reply) instanceof Value.Number number) {
            return number.number();
        }
        throw new IllegalArgumentException("a number was expected");
    }

    /** The values of a reply that must have several. */
    public static List<ByteBuf> elements(ByteBuf reply) {
        byte type = reply.getByte(reply.readerIndex());
        if (type != '*' && type != '~') {
            throw new IllegalArgumentException("several values were expected");
        }
        return ValueParser.elements(reply);
    }

    /** If all are errors, the most useful one: a node whose script cannot be killed matters more than the idle ones. */
    private static ByteBuf firstGood(ByteBuf[] replies) {
        ByteBuf good = first(replies, false);
        if (good != null) {
            return good.retainedDuplicate();
        }
        return Arrays.stream(replies)
                .filter(error -> !error.toString(StandardCharsets.UTF_8).startsWith("-NOTBUSY"))
                .findFirst()
                .orElse(replies[0])
                .retainedDuplicate();
    }

    private static ByteBuf concatenated(ByteBuf[] replies, ClientContext client) {
        List<ByteBuf> all = new ArrayList<>();
        for (ByteBuf reply : replies) {
            all.addAll(elements(reply));
        }
        return array(all, client);
    }

    /** The router's own channel is left out of a list of channels. */
    private static ByteBuf united(CommandSpec spec, ByteBuf[] replies, ClientContext client) {
        Set<ByteBuffer> seen = new LinkedHashSet<>();
        if (spec.name().startsWith("pubsub")) {
            String own = Notifications.SWITCH_CHANNEL;
            seen.add(StandardCharsets.US_ASCII.encode("$" + own.length() + "\r\n" + own + "\r\n"));
        }
        List<ByteBuf> all = new ArrayList<>();
        for (ByteBuf reply : replies) {
            for (ByteBuf element : elements(reply)) {
                if (seen.add(element.nioBuffer())) {
                    all.add(element);
                }
            }
        }
        return array(all, client);
    }

    public static ByteBuf array(List<ByteBuf> elements, ClientContext client) {
        return client.writing(out -> {
            out.array(elements.size());
            elements.forEach(out::raw);
        });
    }

    /**
     * Values in the order of the keys; an error stands in the place of each key of its node, and for each key of a node
     * that does not reply with as many values as it was asked for.
     */
    private static ByteBuf merged(ByteBuf[] replies, int[] partOfKey, ClientContext client) {
        int[] asked = new int[replies.length];
        for (int part : partOfKey) {
            asked[part]++;
        }
        long bytes = 16;
        List<List<ByteBuf>> elements = new ArrayList<>();
        for (int part = 0; part < replies.length; part++) {
            List<ByteBuf> of = isError(replies[part]) ? List.of() : valuesOf(replies[part], asked[part]);
            elements.add(of);
            if (isError(replies[part])
                    && replies[part].toString(StandardCharsets.UTF_8).startsWith("-TOOLARGE ")) {
                return replies[part].retainedDuplicate();
            }
            bytes += (long) replies[part].readableBytes() * (isError(replies[part]) ? asked[part] : 1);
        }
        if (bytes > client.session().loop().memory().largestReply()) {
            return client.session().error(client.session().loop().memory().replyRefusal());
        }
        int[] next = new int[replies.length];
        ByteBuf joined = ByteBufAllocator.DEFAULT.ioBuffer((int) bytes);
        RespWriter out = new RespWriter(joined, client.version()).array(partOfKey.length);
        for (int part : partOfKey) {
            List<ByteBuf> of = elements.get(part);
            if (!of.isEmpty()) {
                out.raw(of.get(next[part]++));
            } else if (isError(replies[part])) {
                out.raw(replies[part]);
            } else {
                out.error(PendingReply.NO_SUCH_REPLY);
            }
        }
        return joined;
    }

    /** The values of a reply; none if it has another number of them than were asked for. */
    private static List<ByteBuf> valuesOf(ByteBuf reply, int asked) {
        byte type = reply.getByte(reply.readerIndex());
        List<ByteBuf> elements = type == '*' ? ValueParser.elements(reply) : List.of();
        return elements.size() == asked ? elements : List.of();
    }

    private static ByteBuf smallest(ByteBuf[] replies, ClientContext client) {
        List<Long> least = new ArrayList<>();
        for (ByteBuf reply : replies) {
            List<ByteBuf> numbers = elements(reply);
            for (int i = 0; i < numbers.size(); i++) {
                long number = number(numbers.get(i));
                if (i == least.size()) {
                    least.add(number);
                } else {
                    least.set(i, Math.min(least.get(i), number));
                }
            }
        }
        return client.writing(out -> {
            out.array(least.size());
            least.forEach(out::integer);
        });
    }

    /** While a channel moves, its subscribers listen at two nodes. A sum would count them twice. */
    private static ByteBuf largestByName(ByteBuf[] replies, ClientContext client) {
        Map<ByteBuffer, Long> counts = new LinkedHashMap<>();
        Map<ByteBuffer, ByteBuf> names = new LinkedHashMap<>();
        for (ByteBuf reply : replies) {
            List<ByteBuf> elements = elements(reply);
            for (int i = 0; i + 1 < elements.size(); i += 2) {
                ByteBuffer name = elements.get(i).nioBuffer();
                names.putIfAbsent(name, elements.get(i));
                counts.merge(name, number(elements.get(i + 1)), Math::max);
            }
        }
        return client.writing(out -> {
            out.array(2 * names.size());
            names.forEach((name, bytes) -> out.raw(bytes).integer(counts.getOrDefault(name, 0L)));
        });
    }
}
