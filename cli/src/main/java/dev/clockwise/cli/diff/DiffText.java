package dev.clockwise.cli.diff;

import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.internal.Cause;
import dev.clockwise.difference.internal.Change;
import dev.clockwise.difference.internal.Diagnosis;
import dev.clockwise.difference.internal.NodeMatch;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;

/** Renders a {@link DiffReport} as text. */
final class DiffText {

    private static final String INDENT = " ".repeat(16);

    private static final int MAX_LISTED_NODES = 3;

    private final DiffReport diff;
    private final Terminal terminal;

    DiffText(DiffReport diff, Terminal terminal) {
        this.diff = diff;
        this.terminal = terminal;
    }

    void print() {
        terminal.println("left   " + describeSide(diff.left()));
        terminal.println("right  " + describeSide(diff.right()));
        printNodeMapping();
        terminal.println();
        terminal.println(Styled.bold(verdict()));
        Difference exact = diff.exact();
        if (exact != null) {
            Space space = diff.space();
            exact.first()
                    .ifPresent(first -> terminal.println(
                            "first position  " + space.format(first.position()) + ": " + Formatting.id(first.left())
                                    + " on the left, " + Formatting.id(first.right()) + " on the right"));
        }
        diff.firstKey()
                .ifPresent(first ->
                        terminal.println("first key       " + Formatting.key(first.key(), 0, first.key().length)
                                + ": " + Formatting.id(first.left()) + " on the left, " + Formatting.id(first.right())
                                + " on the right"));
        Diagnosis diagnosis = diff.diagnosis();
        if (diagnosis != null) {
            printDiagnosis(diagnosis);
        }
    }

    private static String describeSide(DiffReport.Side side) {
        String rule = side.rule();
        return side.name() + ": " + (rule == null ? "recorded owners, " : rule + " over ")
                + Formatting.plural(side.nodes(), "node");
    }

    private void printNodeMapping() {
        printUnmatched("left", diff.nodes().onlyLeft());
        printUnmatched("right", diff.nodes().onlyRight());
        List<NodeMatch.Pair> pairs = diff.nodes().byAddress();
        if (!pairs.isEmpty()) {
            List<String> descriptions = pairs.stream()
                    .map(pair -> Formatting.id(pair.matched()) + " is " + Formatting.id(pair.other()))
                    .toList();
            terminal.println("matched by address: " + Formatting.list(descriptions, MAX_LISTED_NODES));
        }
        printHashedByIdNote("left", diff.left());
        printHashedByIdNote("right", diff.right());
    }

    private void printUnmatched(String side, List<Node> nodes) {
        if (!nodes.isEmpty()) {
            terminal.println("only on the " + side + ": "
                    + Formatting.list(nodes.stream().map(Formatting::id).toList(), MAX_LISTED_NODES));
        }
    }

    private void printHashedByIdNote(String side, DiffReport.Side input) {
        if (!input.hashedById().isEmpty()) {
            Node node = input.hashedById().get(0);
            int others = input.hashedById().size() - 1;
            terminal.println("note: \"server\" is not set for " + Formatting.id(node)
                    + (others == 0 ? "" : " and " + Formatting.plural(others, "other node")) + " on the " + side
                    + ", so " + input.rule() + " hashes the id " + Formatting.id(node) + ", not the address "
                    + String.valueOf(RedactedAddress.of(node)));
        }
    }

    private String verdict() {
        Difference exact = diff.exact();
        if (diff.isIdentical()) {
            return exact != null
                    ? "Identical: both sides agree on the owner of every key (exact)"
                    : "Identical: both sides agree on the owners of " + describeKeyCounts(true) + " (counted)";
        }
        if (exact == null) {
            return "They differ: " + describeKeyCounts(false) + " (counted)";
        }
        boolean hasUserKeys =
                diff.keys().stream().anyMatch(keySet -> keySet.description().isEmpty());
        return "They differ: " + formatShare(exact.share(), true) + " (exact)"
                + (hasUserKeys ? "; " + describeKeyCounts(false) + " (counted)" : "");
    }

    private String describeKeyCounts(boolean identical) {
        List<DiffReport.KeyCount> keySets = diff.keys();
        return keySets.stream()
                .filter(keySet -> identical
                        || keySet.equals(keySets.get(0))
                        || keySet.counter().different() > 0)
                .map(keySet ->
                        (identical ? "" : Formatting.count(keySet.counter().different()) + " of ")
                                + Formatting.plural(keySet.counter().keys(), "key")
                                + (keySet.description().isEmpty() ? "" : ", " + keySet.description()))
                .collect(Collectors.joining("; "));
    }

    /** Formats a share as a percentage, or as a count if it is tiny or was sampled. */
    private static String formatShare(Share share, boolean exact) {
        if (exact) {
            return Formatting.isTiny(share)
                    ? Formatting.outOf(share) + " positions"
                    : Formatting.percent(share) + " of keys";
        }
        return Formatting.outOf(share) + " keys tried";
    }

    private void printDiagnosis(Diagnosis diagnosis) {
        List<Cause> causes = diagnosis.causes();
        for (int i = 0; i < causes.size(); i++) {
            Cause cause = causes.get(i);
            terminal.println((i == 0 ? "cause           " : "and             ") + describeChange(cause.change()));
            terminal.println(INDENT + describeOutcome(cause, i == 0 ? "that" : "these"));
        }
        diagnosis
                .setting()
                .ifPresent(setting -> terminal.println(
                        INDENT + "on the " + setting.side() + ", set " + setting.name() + ": " + setting.wanted()));
        if (diagnosis.isWhole()) {
            return;
        }
        String prefix = causes.isEmpty() ? "cause           " : INDENT;
        if (diagnosis.isOfDifferentKinds()) {
            terminal.println(prefix + "different kinds of placement: "
                    + diff.left().rule() + " on the left places by " + diagnosis.leftKind() + ", and "
                    + diff.right().rule() + " on the right by " + diagnosis.rightKind());
        } else if (causes.isEmpty()) {
            terminal.println(prefix + describeUnknownCause());
        }
        if (!diagnosis.parts().isEmpty()) {
            terminal.println(
                    INDENT + (causes.isEmpty() ? "" : "other ") + "differences, with the effect of each alone:");
        }
        for (Cause part : diagnosis.parts()) {
            terminal.println(INDENT + describeChange(part.change()) + ": " + formatShare(part.rest(), part.exact()));
        }
    }

    private String describeUnknownCause() {
        if (diff.right().rule() != null) {
            return "no single change explains it";
        }
        return diff.countedKeys() < Diagnosis.LEAST_OWNERS
                ? "not diagnosed: at least " + Diagnosis.LEAST_OWNERS + " keys are required"
                : "none found: no dialect produces these owners from the nodes and weights on the left";
    }

    private static String describeChange(Change change) {
        return change.name() + ": " + change.left() + " on the left, " + change.right() + " on the right";
    }

    private static String describeOutcome(Cause cause, String pronoun) {
        if (!cause.isWhole()) {
            return "partial cause: with " + pronoun + " changed, " + formatShare(cause.rest(), cause.exact())
                    + " still " + (cause.rest().numerator().equals(BigInteger.ONE) ? "differs" : "differ");
        }
        return "with " + pronoun + " changed, "
                + (cause.exact()
                        ? "both sides are identical (exact)"
                        : "all " + Formatting.count(cause.rest().denominator().longValueExact())
                                + " sample keys have the same owner on both sides");
    }
}
