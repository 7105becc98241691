package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects node ids and zone names that look the same but are not. Names are compared byte by byte, so case and
 * whitespace matter.
 */
final class SpellingCheck implements Check {

    @Override
    public List<CheckFinding> findings(CheckInput input) {
        List<Node> nodes = input.topology().nodes();
        List<CheckFinding> findings = new ArrayList<>();
        findSimilar(
                        FindingName.SIMILAR_IDS,
                        "nodes",
                        nodes.stream().map(Node::id),
                        "if they are the same machine, remove one; otherwise rename one; either change moves keys")
                .ifPresent(findings::add);
        findSimilar(
                        FindingName.SIMILAR_ZONES,
                        "zones",
                        nodes.stream().map(Node::zone).filter(Objects::nonNull),
                        "spell each zone consistently, or all copies of a key may end up in the same"
                                + " physical zone")
                .ifPresent(findings::add);
        List<Node> withHiddenWhitespace =
                nodes.stream().filter(node -> hasHiddenWhitespace(node.id())).toList();
        if (!withHiddenWhitespace.isEmpty()) {
            findings.add(new CheckFinding(
                    FindingName.BLANKS_IN_IDS,
                    "hidden whitespace in " + Formatting.plural(withHiddenWhitespace.size(), "id") + ", such as "
                            + withHiddenWhitespace.get(0).quotedId(),
                    withHiddenWhitespace.size(),
                    "0: every client spells an id the same way",
                    "keep these ids exactly as they are in every client, or rename the nodes, which moves keys"));
        }
        return findings;
    }

    private static boolean hasHiddenWhitespace(String id) {
        return Whitespace.isPadded(id) || id.chars().anyMatch(c -> c != ' ' && Whitespace.isWhitespace(c));
    }

    private static Optional<CheckFinding> findSimilar(
            FindingName finding, String kind, Stream<String> names, String remedy) {
        Map<String, String> firstByNormalizedName = new HashMap<>();
        List<String> pairs = new ArrayList<>();
        for (String name : names.distinct().toList()) {
            String first = firstByNormalizedName.putIfAbsent(normalize(name), name);
            if (first != null) {
                pairs.add(Formatting.quoted(first) + " and " + Formatting.quoted(name));
            }
        }
        return pairs.isEmpty()
                ? Optional.empty()
                : Optional.of(new CheckFinding(
                        finding,
                        "these " + kind
                                + " are treated as distinct, but differ only in case, whitespace or Unicode form: "
                                + Formatting.list(pairs, 3),
                        pairs.size(),
                        "0 such pairs",
                        remedy));
    }

    private static String normalize(String name) {
        StringBuilder normalized = new StringBuilder();
        Normalizer.normalize(name, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .codePoints()
                .filter(c -> !Whitespace.isWhitespace(c))
                .forEach(normalized::appendCodePoint);
        return normalized.toString();
    }
}
