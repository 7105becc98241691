package dev.clockwise.router.error;

import dev.clockwise.topology.text.Formatting;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What to do about an error.
 *
 * @param separator the punctuation between the problem and the remedy
 * @param prefixesToUnshard the shard prefixes that separate the command's keys
 * @param advice the whole remedy, or the rest of its sentence if there are prefixes
 */
public record Remedy(String separator, List<String> prefixesToUnshard, String advice) {
    static final Remedy NONE = new Remedy("", List.of(), "");

    /** Returns a remedy that follows a colon, for a problem that has no colon of its own. */
    public static Remedy afterColon(String advice) {
        return new Remedy(": ", List.of(), advice);
    }

    public Remedy withPrefixesToUnshard(List<String> prefixes) {
        return new Remedy(separator, prefixes, advice);
    }

    /** Returns the options of {@code clockwise move} that unshard the prefixes, quoted for a shell. */
    public static String unshardOptions(List<String> prefixes) {
        return prefixes.stream()
                .map(prefix -> "--unshard " + Formatting.shellQuote(prefix))
                .collect(Collectors.joining(" "));
    }

    public String text() {
        return prefixesToUnshard.isEmpty()
                ? advice
                : "keep them together with clockwise move " + unshardOptions(prefixesToUnshard) + advice;
    }
}
