package dev.clockwise.cli.assess.prefix;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key names of a framework that combines its keys in rare operations, which a sample is likely to miss. A layout
 * only ever keeps keys together.
 *
 * @param start how all keys of the framework start, or an empty string
 * @param end how some of its keys end, after a prefix of the user's choice and an id, or an empty string
 */
record KnownLayout(String framework, String start, String end) {
    private static final List<KnownLayout> ALL = List.of(
            new KnownLayout("Spring Session", "spring:session:", ""),
            new KnownLayout("Spring Data repositories", "", ":idx"),
            new KnownLayout("Spring Data repositories", "", ":phantom"),
            new KnownLayout("Bull", "bull:", ""),
            new KnownLayout("Bee-Queue", "bq:", ""),
            new KnownLayout("RQ", "rq:", ""));

    /** The keys with a prefix belong to a framework. */
    record Match(String framework, String prefix) {}

    /** Returns the layout that a key belongs to, or null. */
    static @Nullable Match match(String key) {
        for (KnownLayout layout : ALL) {
            if (key.startsWith(layout.start) && key.endsWith(layout.end)) {
                String prefix = layout.end.isEmpty()
                        ? layout.start
                        : key.substring(0, key.lastIndexOf(':', key.length() - layout.end.length() - 1) + 1);
                if (!prefix.isEmpty()) {
                    return new Match(layout.framework, prefix);
                }
            }
        }
        return null;
    }
}
