package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import java.util.Set;

/**
 * Options that make the router behave more like a single Redis server.
 *
 * @param multiKeyRule which keys may be combined in a command that cannot be split
 * @param scriptGuard what to do about a script that uses keys which may be on another node
 * @param splitTransactions whether a transaction without WATCH may span nodes; it is then atomic only within each node
 * @param exactSubscribers whether each subscriber gets its own node connections, so that subscriber counts are exact
 * @param partialMget whether MGET returns an error in place of each value of a failed node, instead of one error
 * @param deniedCommands the lowercase names of commands to refuse, such as {@code keys} or {@code script|flush}
 */
public record Compatibility(
        MultiKeyRule multiKeyRule,
        GuardMode scriptGuard,
        boolean splitTransactions,
        boolean exactSubscribers,
        boolean partialMget,
        Set<String> deniedCommands) {

    /** Multi-key commands need a common hash tag, transactions use one node, and subscriber counts are exact. */
    public static final Compatibility DEFAULT = new Compatibility(MultiKeyRule.SAME_TAG, false, true);

    /** The consequence of {@link #splitsWithoutTag}, and its remedy. */
    public static final String SPLIT_WITHOUT_TAG_ADVICE =
            "Keys such as {u}a and {u}b can be on different nodes, so their transaction can be half applied."
                    + " Add a hash tag to the placement with clockwise move.";

    /** Creates options without partial replies or denied commands. */
    public Compatibility(MultiKeyRule multiKeyRule, boolean splitTransactions, boolean exactSubscribers) {
        this(multiKeyRule, GuardMode.ENFORCE, splitTransactions, exactSubscribers, false, Set.of());
    }

    /** Returns the guard's mode. It cannot tell which keys happen to share a node, so it only records if that suffices. */
    public GuardMode effectiveScriptGuard() {
        return multiKeyRule == MultiKeyRule.SAME_NODE && scriptGuard == GuardMode.ENFORCE
                ? GuardMode.RECORD
                : scriptGuard;
    }

    /** Returns whether transactions are split although clients cannot keep related keys on one node. */
    public boolean splitsWithoutTag(RoutingTable table) {
        return splitTransactions
                && table.active().size() > 1
                && (!table.placement().advanced().hasPositions()
                        || table.placement().advanced().keyHash().tag() == null);
    }

    /** Returns whether a command, or the parent of a subcommand, is denied. */
    boolean denies(CommandSpec spec) {
        if (deniedCommands.isEmpty()) {
            return false;
        }
        int separator = spec.name().indexOf('|');
        return deniedCommands.contains(spec.name())
                || (separator > 0 && deniedCommands.contains(spec.name().substring(0, separator)));
    }
}
