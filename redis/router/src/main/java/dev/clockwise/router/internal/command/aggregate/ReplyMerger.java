package dev.clockwise.router.internal.command.aggregate;

import static dev.clockwise.router.internal.connection.RedisProtocol.isError;

import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.client.JoinedReply;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ReplyBuilder;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.ReplyAggregation;
import dev.clockwise.wire.internal.resp.RespWriter;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/** Merges the replies of a command that was sent to several nodes. */
public final class ReplyMerger {

    /** Merge strategies that produce a result even if some nodes reply with an error. */
    private static final Set<ReplyAggregation> ERROR_TOLERANT =
            Set.of(ReplyAggregation.MERGE, ReplyAggregation.ANY, ReplyAggregation.INFO);

    private ReplyMerger() {}

    /** Returns the merged reply, which the caller must release. The input buffers are not modified. */
    public static ByteBuf join(CommandSpec spec, RoutePlan plan, ByteBuf[] replies, ClientContext client) {
        ByteBuf error = first(replies, true);
        if (error != null && !ERROR_TOLERANT.contains(plan.join())) {
            return partialFailure(spec, plan, replies, error, client);
        }
        if (plan.join() == ReplyAggregation.AGREED || plan.join() == ReplyAggregation.INFO) {
            JoinedReply.requireInMemory(replies);
        }
        return switch (plan.join()) {
            case MERGE -> mergeInKeyOrder(replies, plan.partOfKey(), client);
            case SUM -> reduceIntegers(replies, client, Long::sum);
            case LARGEST -> reduceIntegers(replies, client, Math::max);
            case FIRST, NONE, ANY, CHANCE, SMALLEST -> firstSuccess(replies);
            case CONCAT -> concatenate(replies, client);
            case UNION -> union(replies, client);
            case LARGEST_BY_NAME -> maxByName(replies, client);
            case AGREED -> ConfigCommands.mergeGetReplies(plan, replies, client);
            case INFO -> mergeInfo(replies, client);
        };
    }

    /**
     * Returns the first error reply if {@code matchErrors} is true, or else the first successful reply; null if there is
     * none.
     */
    private static @Nullable ByteBuf first(ByteBuf[] replies, boolean matchErrors) {
        for (ByteBuf reply : replies) {
            if (isError(reply) == matchErrors) {
                return reply;
            }
        }
        return null;
    }

    /**
     * Returns a node's error. For a write that partly succeeded, appends the number of nodes or slots on which it
     * succeeded.
     */
    private static ByteBuf partialFailure(
            CommandSpec spec, RoutePlan plan, ByteBuf[] replies, ByteBuf error, ClientContext client) {
        long succeeded = Arrays.stream(replies).filter(reply -> !isError(reply)).count();
        if (succeeded == 0 || !isWrite(spec) || error.getByte(error.readerIndex()) != '-') {
            return error.retainedDuplicate();
        }
        String text = error.toString(error.readerIndex() + 1, error.readableBytes() - 3, StandardCharsets.UTF_8);

        return client.encode(out ->
                out.error(text + "; " + succeeded + " of " + replies.length + " " + plan.partsName() + " succeeded"));
    }

    /** Returns whether a command modifies keys or server state, such as the script cache. */
    private static boolean isWrite(CommandSpec spec) {
        return switch (spec.kind()) {
            case OVERWRITE, MODIFY, DELETE -> true;
            case KEYLESS -> spec.aggregation() == ReplyAggregation.FIRST;
            case READ -> false;
        };
    }

    /** Merges the successful replies only, because INFO is most needed when a node is down. */
    private static ByteBuf mergeInfo(ByteBuf[] replies, ClientContext client) {
        ByteBuf[] successful =
                Arrays.stream(replies).filter(reply -> !isError(reply)).toArray(ByteBuf[]::new);
        return successful.length == 0
                ? replies[0].retainedDuplicate()
                : InfoMerger.merge(successful, replies.length - successful.length, client);
    }

    private static ByteBuf reduceIntegers(ByteBuf[] replies, ClientContext client, LongBinaryOperator operator) {
        long result = parseInteger(replies[0]);
        for (int i = 1; i < replies.length; i++) {
            result = operator.applyAsLong(result, parseInteger(replies[i]));
        }
        long number = result;
        return client.encode(out -> out.integer(number));
    }

    static long parseInteger(ByteBuf reply) {
        if (ValueParser.parse(reply) instanceof Value.Number number) {
            return number.number();
        }
        throw new IllegalArgumentException("a number was expected");
    }

    /** Returns the elements of an array or set reply, which may have any number of them and so must be in memory. */
    static List<ByteBuf> elements(ByteBuf reply) {
        JoinedReply.requireInMemory(reply);
        return results(reply);
    }

    /** Returns the elements of a reply that has one for each command or argument of the request. */
    public static List<ByteBuf> results(ByteBuf reply) {
        byte type = reply.getByte(reply.readerIndex());
        if (type != '*' && type != '~') {
            throw new IllegalArgumentException("an array was expected");
        }
        return ValueParser.elements(reply);
    }

    /**
     * Returns the first successful reply. If all are errors, prefers one other than NOTBUSY, which idle nodes return to
     * SCRIPT KILL.
     */
    private static ByteBuf firstSuccess(ByteBuf[] replies) {
        ByteBuf successful = first(replies, false);
        if (successful != null) {
            return successful.retainedDuplicate();
        }
        return Arrays.stream(replies)
                .filter(error -> !error.toString(StandardCharsets.UTF_8).startsWith("-NOTBUSY"))
                .findFirst()
                .orElse(replies[0])
                .retainedDuplicate();
    }

    private static ByteBuf concatenate(ByteBuf[] replies, ClientContext client) {
        List<ByteBuf> all = new ArrayList<>();
        for (ByteBuf reply : replies) {
            all.addAll(elements(reply));
        }
        return array(all, client);
    }

    /** Returns the distinct channels, except the router's internal one. */
    private static ByteBuf union(ByteBuf[] replies, ClientContext client) {
        Set<ByteBuffer> seen = new LinkedHashSet<>();
        String internalChannel = Notifications.CUTOVER_CHANNEL;
        seen.add(StandardCharsets.US_ASCII.encode("$" + internalChannel.length() + "\r\n" + internalChannel + "\r\n"));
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

    private static ByteBuf array(List<ByteBuf> elements, ClientContext client) {
        long bytes = RespWriter.headerLength(elements.size())
                + elements.stream().mapToLong(ByteBuf::readableBytes).sum();
        return array(elements.size(), bytes, i -> elements.get(i).retain(), client);
    }

    /** Returns an array whose elements are created and released in turn, so that they need not fit in memory together. */
    public static ByteBuf array(int count, long expectedBytes, IntFunction<ByteBuf> newElement, ClientContext client) {
        return build(client, expectedBytes, out -> {
            out.writer().array(count);
            for (int i = 0; i < count; i++) {
                ByteBuf element = newElement.apply(i);
                try {
                    out.append(element);
                } finally {
                    element.release();
                }
            }
        });
    }

    /** Builds a reply for a client. See {@link ReplyBuilder#build}. */
    public static ByteBuf build(ClientContext client, long expectedBytes, Consumer<ReplyBuilder> content) {
        FleetLoop loop = client.session().loop();
        return ReplyBuilder.build(loop.memory(), loop.spool(), expectedBytes, content);
    }

    /**
     * Returns the values in key order. A node that failed or returned the wrong number of values fails the command, or
     * only its own keys if the client accepts that.
     */
    private static ByteBuf mergeInKeyOrder(ByteBuf[] replies, int[] partOfKey, ClientContext client) {
        int[] expected = new int[replies.length];
        for (int part : partOfKey) {
            expected[part]++;
        }
        long bytes = RespWriter.headerLength(partOfKey.length);
        int[][] bounds = new int[replies.length][];
        for (int part = 0; part < replies.length; part++) {
            ByteBuf reply = replies[part];
            bounds[part] = reply.getByte(reply.readerIndex()) == '*'
                    ? ValueParser.elementBounds(reply)
                    : new int[] {reply.readerIndex()};
            if (RouterError.isTooLarge(reply)) {
                return replies[part].retainedDuplicate();
            }
            if (bounds[part].length != expected[part] + 1 && !client.acceptsPartialMget()) {
                return isError(reply) ? reply.retainedDuplicate() : RouterError.UNEXPECTED_REPLY.encode();
            }
            bytes += (long) (reply.writerIndex() - bounds[part][0]) * (isError(reply) ? expected[part] : 1);
        }
        return build(client, bytes, out -> {
            int[] next = new int[replies.length];
            out.writer().array(partOfKey.length);
            for (int part : partOfKey) {
                if (bounds[part].length == expected[part] + 1) {
                    int start = bounds[part][next[part]++];
                    out.append(replies[part], start, bounds[part][next[part]] - start);
                } else if (isError(replies[part])) {
                    out.append(replies[part]);
                } else {
                    out.writer().error(RouterError.UNEXPECTED_REPLY.text());
                }
            }
        });
    }

    /**
     * Returns the maximum count per channel. A moving channel is subscribed on two nodes, so a sum would count
     * subscribers twice.
     */
    private static ByteBuf maxByName(ByteBuf[] replies, ClientContext client) {
        Map<ByteBuffer, Long> counts = new LinkedHashMap<>();
        Map<ByteBuffer, ByteBuf> names = new LinkedHashMap<>();
        for (ByteBuf reply : replies) {
            List<ByteBuf> elements = elements(reply);
            for (int i = 0; i + 1 < elements.size(); i += 2) {
                ByteBuffer name = elements.get(i).nioBuffer();
                names.putIfAbsent(name, elements.get(i));
                counts.merge(name, parseInteger(elements.get(i + 1)), Math::max);
            }
        }
        return client.encode(out -> {
            out.array(2 * names.size());
            names.forEach((name, bytes) -> out.raw(bytes).integer(counts.getOrDefault(name, 0L)));
        });
    }
}
