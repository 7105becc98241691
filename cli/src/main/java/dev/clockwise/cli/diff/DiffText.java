package dev.clockwise.cli.diff;

import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.Cause;
import dev.clockwise.difference.Change;
import dev.clockwise.difference.Diagnosis;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.NodeMatch;
import dev.clockwise.topology.json.PublicAddress;
import dev.clockwise.topology.text.Wording;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;

/** A difference for people. */
final class DiffText {

    private static final String INDENT = " ".repeat(16);

    /** How many nodes of a list are named. */
    private static final int NAMED = 3;

    private final DiffReport diff;
    private final Terminal terminal;

    DiffText(DiffReport diff, Terminal terminal) {
        this.diff = diff;
        this.terminal = terminal;
    }

    void print() {
        terminal.line("left   " + side(diff.left()));
        terminal.line("right  " + side(diff.right()));
        nodes();
        terminal.line();
        terminal.line(Styled.bold(verdict()));
        Difference exact = diff.exact();
        if (exact != null) {
            Space space = diff.space();
            exact.first()
                    .ifPresent(first -> terminal.line(
                            "first position  " + space.format(first.position()) + ": " + Wording.id(first.left())
                                    + " on the left, " + Wording.id(first.right()) + " on the right"));
        }
        diff.firstKey()
                .ifPresent(first -> terminal.line("first key       " + Wording.key(first.key(), 0, first.key().length)
                        + ": " + Wording.id(first.left()) + " on the left, " + Wording.id(first.right())
                        + " on the right"));
        Diagnosis diagnosis = diff.diagnosis();
        if (diagnosis != null) {
            diagnosis(diagnosis);
        }
    }

    private static String side(DiffReport.Side side) {
        String rule = side.rule();
        return side.name() + ": " + (rule == null ? "recorded owners, " : rule + " over ")
                + Wording.plural(side.nodes(), "node");
    }

    private void nodes() {
        only("left", diff.nodes().onlyLeft());
        only("right", diff.nodes().onlyRight());
        List<NodeMatch.Pair> pairs = diff.nodes().byAddress();
        if (!pairs.isEmpty()) {
            List<String> named = pairs.stream()
                    .map(pair -> Wording.id(pair.matched()) + " is " + Wording.id(pair.other()))
                    .toList();
            terminal.line("matched by address: " + Wording.list(named, NAMED));
        }
        hashedById("left", diff.left());
        hashedById("right", diff.right());
    }

    private void only(String side, List<Node> nodes) {
        if (!nodes.isEmpty()) {
            terminal.line("only on the " + side + ": "
                    + Wording.list(nodes.stream().map(Wording::id).toList(), NAMED));
        }
    }

    private void hashedById(String side, DiffReport.Side of) {
        if (!of.hashedById().isEmpty()) {
            Node node = of.hashedById().get(0);
            int others = of.hashedById().size() - 1;
            terminal.line("note: " + Wording.id(node)
                    + (others == 0 ? "" : " and " + Wording.plural(others, "other node"))
                    + " on the " + side + " have no server, so " + of.rule() + " hashes the id " + Wording.id(node)
                    + ", not the address " + String.valueOf(PublicAddress.of(node)));
        }
    }

    private String verdict() {
        Difference exact = diff.exact();
        if (diff.isAlike()) {
            return exact != null
                    ? "Alike: every key has the same node (exact)"
                    : "Alike: " + keys(true) + " have the same node (counted)";
        }
        if (exact == null) {
            return "They differ: " + keys(false) + " (counted)";
        }
        boolean given = diff.keys().stream().anyMatch(counted -> counted.words().isEmpty());
        return "They differ: " + part(exact.share(), true) + " (exact)"
                + (given ? "; " + keys(false) + " (counted)" : "");
    }

    private String keys(boolean alike) {
        List<DiffReport.KeyCount> kinds = diff.keys();
        return kinds.stream()
                .filter(counted -> alike
                        || counted.equals(kinds.get(0))
                        || counted.counter().different() > 0)
                .map(counted -> (alike ? "" : Wording.count(counted.counter().different()) + " of ")
                        + Wording.plural(counted.counter().keys(), "key")
                        + (counted.words().isEmpty() ? "" : ", " + counted.words()))
                .collect(Collectors.joining("; "));
    }

    /** A part of all keys for people: a percentage, or how many where that is next to nothing. */
    private static String part(Share share, boolean exact) {
        if (exact) {
            return Wording.isTiny(share) ? Wording.outOf(share) + " positions" : Wording.percent(share) + " of keys";
        }
        return Wording.outOf(share) + " keys tried";
    }

    private void diagnosis(Diagnosis diagnosis) {
        List<Cause> causes = diagnosis.causes();
        for (int i = 0; i < causes.size(); i++) {
            Cause cause = causes.get(i);
            terminal.line((i == 0 ? "cause           " : "and             ") + sides(cause.change()));
            terminal.line(INDENT + outcome(cause, i == 0 ? "that" : "these"));
        }
        diagnosis
                .setting()
                .ifPresent(setting -> terminal.line(
                        INDENT + "on the " + setting.side() + " set " + setting.name() + ": " + setting.wanted()));
        if (diagnosis.isWhole()) {
            return;
        }
        String start = causes.isEmpty() ? "cause           " : INDENT;
        if (diagnosis.isOfDifferentKinds()) {
            terminal.line(start + "rules of different kinds: on the left "
                    + diff.left().rule() + " places by " + diagnosis.leftKind() + ", on the right "
                    + diff.right().rule() + " by " + diagnosis.rightKind());
        } else if (causes.isEmpty()) {
            terminal.line(start + nothing());
        }
        if (!diagnosis.parts().isEmpty()) {
            terminal.line(INDENT + "what " + (causes.isEmpty() ? "" : "else ") + "differs, and how much by itself:");
        }
        for (Cause part : diagnosis.parts()) {
            terminal.line(INDENT + sides(part.change()) + ": " + part(part.rest(), part.exact()));
        }
    }

    private String nothing() {
        if (diff.right().rule() != null) {
            return "no single change explains it";
        }
        return diff.countedKeys() < Diagnosis.LEAST_OWNERS
                ? "not looked for: that takes " + Diagnosis.LEAST_OWNERS + " keys or more"
                : "none found: no dialect gives these owners with the nodes and weights on the left";
    }

    private static String sides(Change change) {
        return change.name() + ": " + change.left() + " on the left, " + change.right() + " on the right";
    }

    private static String outcome(Cause cause, String changes) {
        if (!cause.isWhole()) {
            return "not all of it: with " + changes + " changed, " + part(cause.rest(), cause.exact()) + " still "
                    + (cause.rest().numerator().equals(BigInteger.ONE) ? "differs" : "differ");
        }
        return "with " + changes + " changed "
                + (cause.exact()
                        ? "the two are alike (exact)"
                        : "all " + Wording.count(cause.rest().denominator().longValueExact())
                                + " keys tried have the same node");
    }
}
