package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.cli.keys.Blanks;
import dev.clockwise.topology.text.Wording;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Do ids or zones only look alike? They are compared by their bytes, so case and blanks make them different. */
final class SpellingCheck implements Check {

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Node> nodes = input.topology().nodes();
        List<Finding> findings = new ArrayList<>();
        similar(
                        FindingName.SIMILAR_IDS,
                        "nodes",
                        nodes.stream().map(Node::id),
                        "if they are one machine, remove one; else give one a clear name; both move keys")
                .ifPresent(findings::add);
        similar(
                        FindingName.SIMILAR_ZONES,
                        "zones",
                        nodes.stream().map(Node::zone).filter(Objects::nonNull),
                        "spell each zone one way, or all copies of a key may lie in one real zone")
                .ifPresent(findings::add);
        List<Node> blank =
                nodes.stream().filter(node -> hasHiddenBlank(node.id())).toList();
        if (!blank.isEmpty()) {
            findings.add(new Finding(
                    FindingName.BLANKS_IN_IDS,
                    "a blank that is hard to see is part of " + Wording.plural(blank.size(), "id") + ", such as "
                            + blank.get(0).quotedId(),
                    blank.size(),
                    "0: every client spells an id the same way",
                    "keep these ids exactly as they are in every client, or rename the nodes, which moves keys"));
        }
        return findings;
    }

    private static boolean hasHiddenBlank(String id) {
        return Blanks.isPadded(id) || id.chars().anyMatch(c -> c != ' ' && Blanks.is(c));
    }

    private static Optional<Finding> similar(FindingName finding, String kind, Stream<String> names, String remedy) {
        Map<String, String> firsts = new HashMap<>();
        List<String> pairs = new ArrayList<>();
        for (String name : names.distinct().toList()) {
            String first = firsts.putIfAbsent(folded(name), name);
            if (first != null) {
                pairs.add(Wording.quoted(first) + " and " + Wording.quoted(name));
            }
        }
        return pairs.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        finding,
                        "these count as different " + kind + ", but differ only in case, blanks or Unicode form: "
                                + Wording.list(pairs, 3),
                        pairs.size(),
                        "0 such pairs",
                        remedy));
    }

    private static String folded(String name) {
        StringBuilder folded = new StringBuilder();
        Normalizer.normalize(name, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .codePoints()
                .filter(c -> !Blanks.is(c))
                .forEach(folded::appendCodePoint);
        return folded.toString();
    }
}
