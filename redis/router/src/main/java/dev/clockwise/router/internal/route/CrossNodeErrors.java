package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.hash.HashTag;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the CROSSNODE errors for keys that must be on one node but are not. */
public final class CrossNodeErrors {
    private static final int MAX_KEY_BYTES = 64;

    private static final int MAX_LISTED_KEYS = 4;

    private static final String DOC_HINT = "; docs/reference/choosing-keys.md has the setting for each framework";

    private CrossNodeErrors() {}

    /** Returns the error for a command, given the node of each key. */
    static RefusedException inCommand(
            RoutingTable table, CommandSpec spec, Request request, RequestKeys keys, List<Node> nodes) {
        String locations = listKeys(request, keys, i -> " at " + nodes.get(i).id());
        String subject = "keys of '" + spec.name() + "' ";
        RouterError error = nodes.stream().distinct().count() == 1
                ? ErrorPrefix.CROSSNODE
                        .error(subject + "are on one node only by chance (")
                        .withKeys(locations, "), and a topology change may separate them")
                : ErrorPrefix.CROSSNODE
                        .error(subject + "are on different nodes (")
                        .withKeys(locations, ")");
        Stream<byte[]> names = IntStream.range(0, keys.size()).mapToObj(i -> keys.copy(request, i));
        return new RefusedException(
                error.withRemedy(remedy(table, names, alternative(spec, "a separate command for each key"))));
    }

    /** Returns the error for a command whose keys are not on its transaction's node. */
    static RefusedException inTransaction(
            RoutingTable table, CommandSpec spec, Node pinned, Node other, Stream<byte[]> keys) {
        String problem =
                "this transaction runs on " + pinned.id() + ", but a key of '" + spec.name() + "' is on " + other.id();
        String alternatives = ", set \"transactions: split\" for batches without WATCH, or use a pipeline without MULTI"
                + " (redis-py: transaction=False)";
        return new RefusedException(ErrorPrefix.CROSSNODE.error(problem).withRemedy(remedy(table, keys, alternatives)));
    }

    /** Returns the error for a call inside a script, which the guard has refused or only recorded. */
    public static RouterError inScript(RoutingTable table, String sha, ScriptViolation violation, boolean refused) {
        String call = "script " + sha + " called '"
                + Formatting.abbreviate(violation.command().toLowerCase(Locale.ROOT)) + "'";
        String outcome = refused ? ", and was stopped before that call; its earlier writes remain" : "";
        List<ShardPrefix> prefixes = violation.prefixesToUnshard(table.placement());
        Remedy remedy = Remedy.afterColon(
                        scriptAdvice(table, violation, !prefixes.isEmpty()) + "; see docs/reference/scripts.md")
                .withPrefixesToUnshard(prefixes);
        if (violation.usesWholeDatabase()) {
            return ErrorPrefix.CROSSNODE
                    .error(call + ", which can reach keys on other nodes" + outcome)
                    .withRemedy(remedy);
        }
        boolean hasKeys = violation.declaredKey().length > 0;
        String problem = violation.isPattern()
                ? "a pattern that can match keys on other nodes ("
                : hasKeys
                        ? "a key or channel that does not stay with its declared keys ("
                        : "a sharded key or channel, and declares no key (";
        String names = formatKey(Unpooled.wrappedBuffer(violation.key()))
                + (violation.isPattern() ? "*" : "")
                + (hasKeys ? ", declared " + formatKey(Unpooled.wrappedBuffer(violation.declaredKey())) : "");
        return ErrorPrefix.CROSSNODE
                .error(call + " with " + problem)
                .withKeys(names, ")" + outcome)
                .withRemedy(remedy);
    }

    /** Returns the whole remedy, or its alternatives if unsharding helps. */
    private static String scriptAdvice(RoutingTable table, ScriptViolation violation, boolean unshardingHelps) {
        String or = unshardingHelps ? ", or " : "";
        if (violation.isPattern()) {
            String outside = or + "send the command outside the script";
            if (violation.usesWholeDatabase()) {
                return outside;
            } else if (!unshardingHelps) {
                return outside + ", or start the pattern with the hash tag of a declared key";
            }
            return table.topology().sharding().filter(Sharding::followsTags).isPresent()
                    ? ", try --no-follow-tags" + outside
                    : outside;
        } else if (violation.declaredKey().length == 0) {
            return or + "declare one of the keys that the script uses";
        } else if (!unshardingHelps) {
            return tagAdvice(table);
        }
        HashTag tag = tagOf(table);
        return tag == null ? "" : ", or give them the same shard prefix and " + tag.open() + "tag" + tag.close();
    }

    /** Returns the end of a remedy that offers another way to send a command, or an empty string if there is none. */
    public static String alternative(CommandSpec spec, String separateCommands) {
        if (spec.routingMode() == RoutingMode.SPLIT) {
            return ", or send it outside the transaction";
        }
        return spec.has(CommandTrait.SEPARABLE) ? ", or send " + separateCommands : "";
    }

    /** Lists the first keys of a request, each followed by its location. */
    public static String listKeys(Request request, RequestKeys keys, IntFunction<String> location) {
        return IntStream.range(0, Math.min(MAX_LISTED_KEYS, keys.size()))
                .mapToObj(i -> formatKey(request.argument(keys.argumentIndex(i))) + location.apply(i))
                .collect(Collectors.joining(
                        ", ",
                        "",
                        keys.size() > MAX_LISTED_KEYS ? " and " + (keys.size() - MAX_LISTED_KEYS) + " more" : ""));
    }

    /** Returns advice on how to co-locate keys under the current placement. */
    private static Remedy remedy(RoutingTable table, Stream<byte[]> keys, String alternatives) {
        List<ShardPrefix> prefixes = keys.flatMap(
                        key -> InternalPlacement.of(table.placement()).shardPrefixesOf(key).stream())
                .distinct()
                .toList();
        return Remedy.afterColon((prefixes.isEmpty() ? tagAdvice(table) : "") + alternatives + DOC_HINT)
                .withPrefixesToUnshard(prefixes);
    }

    private static String tagAdvice(RoutingTable table) {
        if (table.topology().sharding().isPresent()) {
            return "remove their prefix from tagPrefixes with clockwise move --placement";
        }
        HashTag tag = tagOf(table);
        return tag == null
                ? "the placement has no hash tag; adding one (tag, or hashTag in a dialect) can move keys,"
                        + " so try it with clockwise plan first"
                : "give them the same " + tag.open() + "tag" + tag.close();
    }

    private static @Nullable HashTag tagOf(RoutingTable table) {
        return table.placement().advanced().hasPositions()
                ? table.placement().advanced().keyHash().tag()
                : null;
    }

    private static String formatKey(ByteBuf key) {
        String text =
                key.toString(key.readerIndex(), Math.min(MAX_KEY_BYTES, key.readableBytes()), StandardCharsets.UTF_8);
        return text.replaceAll("\\p{Cntrl}", "?") + (key.readableBytes() > MAX_KEY_BYTES ? "…" : "");
    }
}
