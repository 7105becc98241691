package dev.clockwise.cli.explain;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.hash.HashedPart;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Renders an {@link Explanation} as text. */
final class ExplainText {

    private final Terminal terminal;

    ExplainText(Terminal terminal) {
        this.terminal = terminal;
    }

    void print(String name, Explanation explanation, @Nullable KeyReplicaSet replicaSet) {
        Topology topology = explanation.topology();
        Space space = explanation.keyHash().space();
        byte[] bytes = explanation.key();
        byte[] digest = explanation.digest();
        if (bytes != null) {
            printRow(
                    "key",
                    "\"" + Formatting.key(bytes, 0, bytes.length) + "\", " + Formatting.plural(bytes.length, "byte")
                            + ": " + hex(bytes, " "));
        }
        if (bytes != null && digest != null) {
            printHashedPart(explanation.keyHash(), bytes);
            printRow("hash", explanation.keyHash().function() + " = " + hex(digest, ""));
            String salt = explanation.keyHash().salt();
            if (salt != null) {
                printRow("salt", Formatting.quoted(salt) + " is mixed into the hash");
            }
        }
        Position position = explanation.position();
        if (position != null) {
            Share fractionOfRing = Share.of(position.toBigInteger(), space.size());
            printRow(
                    "position",
                    space.format(position) + " in a space of " + space + ", " + fractionOfRing.toPercent(2)
                            + " of the way around");
        }
        printRow("rule", "the key belongs to " + explanation.rule());
        int idWidth = explanation.walk().stream()
                .mapToInt(step -> TextTable.width(Formatting.id(step.node())))
                .max()
                .orElse(0);
        for (int i = 0; i < explanation.walk().size(); i++) {
            printRow(
                    i == 0 ? "walk" : "",
                    formatStep(explanation, explanation.walk().get(i), Math.min(idWidth, 40)));
        }
        PreferenceList owners = explanation.owners();
        if (owners.isEmpty()) {
            printRow("copies", Styled.warning("no owner: no node has a weight above 0"));
        }
        for (int i = 0; i < owners.size(); i++) {
            printRow(i == 0 ? "copies" : "", (i + 1) + ". " + describe(owners.get(i)));
        }
        if (owners.isDegraded() && !owners.isEmpty()) {
            printRow(
                    "",
                    Styled.warning("degraded: " + owners.requested() + " copies were requested, but only "
                            + Formatting.plural(owners.size(), "node") + " in "
                            + Formatting.plural(owners.zones(), "zone") + " could be used"));
        }
        if (replicaSet != null) {
            printReplicaSet(replicaSet);
        }
        printRow("nodes", nodeStates(topology));
        printRow(
                "topology",
                name + ", epoch " + topology.epoch() + ", " + topology.rule().type());
        printRow("", "placement " + topology.placementFingerprint() + ", document " + topology.documentFingerprint());
    }

    private void printReplicaSet(KeyReplicaSet replicaSet) {
        Member primary = replicaSet.primary().orElse(null);
        printRow(
                "primary",
                primary == null
                        ? Styled.warning("none, because no copy of this key is in sync: see clockwise topology show")
                        : primary.id() + ", " + ReplicationStatus.describe(primary));
        for (Member member : replicaSet.members()) {
            if (!member.equals(primary)) {
                String text = member.id() + ", " + ReplicationStatus.describe(member);
                printRow("replica", member.isInSync() ? text : Styled.warning(text));
            }
        }
    }

    /** Prints which bytes of the key were hashed, if the placement uses hash tags or tag prefixes. */
    private void printHashedPart(PositionHash hash, byte[] key) {
        int prefix = hash.tagPrefixLength(key, 0, key.length);
        if (prefix > 0) {
            printRow(
                    "hashed",
                    "\"" + Formatting.key(key, 0, prefix)
                            + "\" (tag prefix: all keys with this prefix go to the same node)");
            return;
        }
        if (hash.tag() == null) {
            return;
        }
        HashedPart part = hash.hashedPart(key, 0, key.length);
        int last = part.offset() + part.length() - 1;
        String range = part.length() == 1 ? "byte " + last : "bytes " + part.offset() + " to " + last;
        printRow(
                "hashed",
                part.length() == key.length
                        ? "the whole key, because it has no hash tag " + hash.tag()
                        : "\"" + Formatting.key(key, part.offset(), part.length()) + "\" (" + range + ", hash tag "
                                + hash.tag() + ")");
    }

    private void printRow(String name, Object text) {
        terminal.println(Styled.dim(String.format(Locale.ROOT, "%-10s", name)), text);
    }

    private static String formatStep(Explanation explanation, Explanation.Step step, int width) {
        StringBuilder text = new StringBuilder();
        if (step.position() != null) {
            text.append(explanation.keyHash().space().format(step.position())).append("  ");
        }
        String id = Formatting.id(step.node());
        text.append(id)
                .append(" ".repeat(Math.max(0, width - TextTable.width(id)) + 2))
                .append(describeVerdict(step.verdict()));
        text.append("  (").append(step.name()).append(')');
        if (!step.beaten().isEmpty()) {
            text.append(" wins the tie against ").append(String.join(", ", step.beaten()));
        }
        return text.toString();
    }

    private static String describeVerdict(Explanation.Verdict verdict) {
        return switch (verdict) {
            case OWNER -> "owner";
            case COPY -> "copy";
            case SAME_NODE -> "skipped: node already visited";
            case SAME_ZONE -> "skipped: zone already used, so other zones come first";
        };
    }

    private static String describe(Node node) {
        String zone = node.zone() == null ? "" : ", zone " + node.zone();
        String publicAddress = RedactedAddress.of(node);
        String address = publicAddress == null ? "" : ", " + publicAddress;
        return Formatting.id(node) + " (weight " + node.weight().toPlainString() + zone + address + ")";
    }

    private static String nodeStates(Topology topology) {
        List<String> drained = topology.nodes().stream()
                .filter(node -> !node.isActive())
                .map(Formatting::id)
                .toList();
        String active = topology.nodes().size() - drained.size() + " active";
        return drained.isEmpty() ? active : active + ", " + drained.size() + " drained: " + String.join(", ", drained);
    }

    private static String hex(byte[] bytes, String delimiter) {
        int length = Math.min(bytes.length, 64);
        return HexFormat.ofDelimiter(delimiter).formatHex(bytes, 0, length) + (length < bytes.length ? " …" : "");
    }
}
