package dev.clockwise.cli.explain;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.hash.HashedPart;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.json.PublicAddress;
import dev.clockwise.topology.text.Wording;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Prints an {@link Explanation} for people. */
final class ExplainText {

    private final Terminal terminal;

    ExplainText(Terminal terminal) {
        this.terminal = terminal;
    }

    void print(String name, Explanation explanation, @Nullable Holders holders) {
        Topology asked = explanation.topology();
        Space space = explanation.keyHash().space();
        byte[] bytes = explanation.key();
        byte[] digest = explanation.digest();
        if (bytes != null) {
            row(
                    "key",
                    "\"" + Wording.key(bytes, 0, bytes.length) + "\", " + Wording.plural(bytes.length, "byte") + ": "
                            + hex(bytes, " "));
        }
        if (bytes != null && digest != null) {
            printPart(explanation.keyHash(), bytes);
            row("hash", explanation.keyHash().function() + " = " + hex(digest, ""));
        }
        Position position = explanation.position();
        if (position != null) {
            Share way = Share.of(position.toBigInteger(), space.size());
            row(
                    "position",
                    space.format(position) + " in a space of " + space + ", " + way.toPercent(2) + " of the way round");
        }
        row("rule", "it belongs to " + explanation.rule());
        int widest = explanation.walk().stream()
                .mapToInt(step -> Wording.id(step.node()).length())
                .max()
                .orElse(0);
        for (int i = 0; i < explanation.walk().size(); i++) {
            row(i == 0 ? "walk" : "", step(explanation, explanation.walk().get(i), Math.min(widest, 40)));
        }
        PreferenceList owners = explanation.owners();
        if (owners.isEmpty()) {
            row("copies", Styled.warning("no owner: no node has a weight above 0"));
        }
        for (int i = 0; i < owners.size(); i++) {
            row(i == 0 ? "copies" : "", (i + 1) + ". " + describe(owners.get(i)));
        }
        if (owners.isDegraded() && !owners.isEmpty()) {
            row(
                    "",
                    Styled.warning("degraded: " + owners.requested() + " copies were asked for, "
                            + Wording.plural(owners.size(), "node") + " in " + Wording.plural(owners.zones(), "zone")
                            + " were found"));
        }
        if (holders != null) {
            printHolders(holders);
        }
        row("nodes", nodeStates(asked));
        row("topology", name + ", epoch " + asked.epoch() + ", " + asked.rule().type());
        row("", "placement " + asked.placementFingerprint() + ", document " + asked.documentFingerprint());
    }

    private void printHolders(Holders holders) {
        Member primary = holders.primary().orElse(null);
        row(
                "primary",
                primary == null
                        ? Styled.warning("none, because no copy of this key is in sync: see clockwise topology show")
                        : primary.id() + ", " + SyncState.of(primary));
        for (Member member : holders.members()) {
            if (!member.equals(primary)) {
                String text = member.id() + ", " + SyncState.of(member);
                row("replica", member.isInSync() ? text : Styled.warning(text));
            }
        }
    }

    /** Which bytes of the key were hashed, where the rule has a hash tag. */
    private void printPart(PositionHash hash, byte[] key) {
        int prefix = hash.tagPrefixLength(key, 0, key.length);
        if (prefix > 0) {
            row(
                    "hashed",
                    "\"" + Wording.key(key, 0, prefix)
                            + "\" (a tag prefix: all keys that begin with it stay together)");
            return;
        }
        if (hash.tag() == null) {
            return;
        }
        HashedPart part = hash.hashedPart(key, 0, key.length);
        int last = part.offset() + part.length() - 1;
        String range = part.length() == 1 ? "byte " + last : "bytes " + part.offset() + " to " + last;
        row(
                "hashed",
                part.length() == key.length
                        ? "the whole key, which has no part in the hash tag " + hash.tag()
                        : "\"" + Wording.key(key, part.offset(), part.length()) + "\" (" + range + ", hash tag "
                                + hash.tag() + ")");
    }

    private void row(String name, Object text) {
        terminal.line(Styled.dim(String.format(Locale.ROOT, "%-10s", name)), text);
    }

    private static String step(Explanation explanation, Explanation.Step step, int width) {
        StringBuilder text = new StringBuilder();
        if (step.position() != null) {
            text.append(explanation.keyHash().space().format(step.position())).append("  ");
        }
        String id = Wording.id(step.node());
        text.append(id).append(" ".repeat(Math.max(0, width - id.length()) + 2)).append(words(step.verdict()));
        text.append("  (").append(step.name()).append(')');
        if (!step.beaten().isEmpty()) {
            text.append(" wins the tie against ").append(String.join(", ", step.beaten()));
        }
        return text.toString();
    }

    private static String words(Explanation.Verdict verdict) {
        return switch (verdict) {
            case OWNER -> "owner";
            case COPY -> "copy";
            case SAME_NODE -> "skipped: seen before";
            case SAME_ZONE -> "skipped: its zone comes again after the others";
        };
    }

    private static String describe(Node node) {
        String zone = node.zone() == null ? "" : ", zone " + node.zone();
        String shown = PublicAddress.of(node);
        String address = shown == null ? "" : ", " + shown;
        return Wording.id(node) + " (weight " + node.weight().toPlainString() + zone + address + ")";
    }

    private static String nodeStates(Topology asked) {
        List<String> drained = asked.nodes().stream()
                .filter(node -> !node.isActive())
                .map(Wording::id)
                .toList();
        String active = asked.nodes().size() - drained.size() + " active";
        return drained.isEmpty() ? active : active + ", " + drained.size() + " drained: " + String.join(", ", drained);
    }

    private static String hex(byte[] bytes, String delimiter) {
        int shown = Math.min(bytes.length, 64);
        return HexFormat.ofDelimiter(delimiter).formatHex(bytes, 0, shown) + (shown < bytes.length ? " …" : "");
    }
}
