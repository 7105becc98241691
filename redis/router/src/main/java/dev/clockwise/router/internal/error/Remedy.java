package dev.clockwise.router.internal.error;

import dev.clockwise.ShardPrefix;
import dev.clockwise.topology.internal.document.ShardingFormat;
import java.util.List;

/**
 * What to do about an error. Its text has two parts, either of which may be empty: the command that unshards some
 * prefixes, and other advice. The prefixes are data, because status reports replace them with those still sharded.
 *
 * @param separator the punctuation between the problem and the remedy
 * @param prefixesToUnshard the shard prefixes that separate the command's keys
 * @param otherAdvice appended as it is, so after prefixes it starts with punctuation, as in ", or use one tag"
 */
public record Remedy(String separator, List<ShardPrefix> prefixesToUnshard, String otherAdvice) {
    static final Remedy NONE = new Remedy("", List.of(), "");

    /** Returns a remedy that follows a colon, for a problem that has no colon of its own. */
    public static Remedy afterColon(String advice) {
        return new Remedy(": ", List.of(), advice);
    }

    public Remedy withPrefixesToUnshard(List<ShardPrefix> prefixes) {
        return new Remedy(separator, prefixes, otherAdvice);
    }

    public String text() {
        return unshardAdvice() + otherAdvice;
    }

    private String unshardAdvice() {
        return prefixesToUnshard.isEmpty()
                ? ""
                : "keep them together with clockwise move " + ShardingFormat.unshardOptions(prefixesToUnshard);
    }
}
