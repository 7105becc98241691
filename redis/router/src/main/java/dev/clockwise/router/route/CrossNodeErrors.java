package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.hash.HashTag;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The errors for keys that must be at one node and are not. */
public final class CrossNodeErrors {
    private static final int SHOWN_BYTES = 64;

    private static final int SHOWN_KEYS = 4;

    private static final String MANUAL = "; docs/frameworks.md has the setting for each framework";

    private CrossNodeErrors() {}

    /** For the keys of one command, with the node of each. */
    static RefusedException inCommand(
            RoutingTable table, CommandSpec spec, Request request, KeyPositions keys, List<Node> nodes) {
        String where = listed(request, keys, i -> " at " + nodes.get(i).id());
        String what = nodes.stream().distinct().count() == 1
                ? "are at one node by chance only (" + where + "), and the next topology may part them"
                : "live at several nodes (" + where + ")";
        return new RefusedException("CROSSNODE keys of '" + spec.name() + "' " + what + ": " + remedy(table)
                + ", or send a command for each" + MANUAL);
    }

    /** For a command whose keys are not at the node of its transaction. */
    static RefusedException inTransaction(RoutingTable table, CommandSpec spec, Node pinned, Node other) {
        return new RefusedException("CROSSNODE a transaction has one node, " + pinned.id() + ", and a key of '"
                + spec.name() + "' lives at " + other.id() + ": " + remedy(table)
                + ", or use a pipeline without MULTI (redis-py: transaction=False)" + MANUAL);
    }

    /** Lists the first keys of a request, each followed by its place. */
    public static String listed(Request request, KeyPositions keys, IntFunction<String> place) {
        return IntStream.range(0, Math.min(SHOWN_KEYS, keys.size()))
                .mapToObj(i -> shown(request, keys.argument(i)) + place.apply(i))
                .collect(Collectors.joining(
                        ", ", "", keys.size() > SHOWN_KEYS ? " and " + (keys.size() - SHOWN_KEYS) + " more" : ""));
    }

    /** What brings keys together. */
    private static String remedy(RoutingTable table) {
        HashTag tag =
                table.placement().hasPositions() ? table.placement().keyHash().tag() : null;
        return tag == null
                ? "the placement has no hash tag; adding one (tag, or hashTag in a dialect) can move keys,"
                        + " so try it with clockwise plan first"
                : "give them the same " + tag.open() + "tag" + tag.close();
    }

    private static String shown(Request request, int argument) {
        ByteBuf key = request.argument(argument);
        String text =
                key.toString(key.readerIndex(), Math.min(SHOWN_BYTES, key.readableBytes()), StandardCharsets.UTF_8);
        return text.replaceAll("\\p{Cntrl}", "?") + (key.readableBytes() > SHOWN_BYTES ? "…" : "");
    }
}
