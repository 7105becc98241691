package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.text.Wording;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the names of servers arrived as the other system has them. Most systems hash these names. */
final class ServerNames {

    private static final char STRAY_BYTE = '\ufffd';

    /** A variable, a part of a template, or a prompt that follows a file without a last line end. */
    private static final Pattern PLACEHOLDER = Pattern.compile("[$]|\\{\\{|<%|#$");

    private static final Pattern PASTED = Pattern.compile("[\\p{Cf}\\p{Pi}\\p{Pf}]");

    private ServerNames() {}

    static void check(Pool pool, Source source) {
        pool.forEachNode(
                (node, place) -> Stream.concat(Stream.of(node.id(), node.zone()), node.attributes().values().stream())
                        .filter(Objects::nonNull)
                        .forEach(name -> check(pool, source, name, place)));
    }

    private static void check(Pool pool, Source source, String name, Place place) {
        if (name.indexOf(STRAY_BYTE) >= 0) {
            pool.refuse(place, Wording.quoted(name) + " has a byte that is not UTF-8: save the file in UTF-8");
        } else if (PLACEHOLDER.matcher(name).find()) {
            pool.warn(
                    place,
                    Wording.quoted(name) + " is taken as it is spelled: if it is a placeholder, put in its value");
        } else if (PASTED.matcher(name).find()) {
            pool.warn(
                    place,
                    Wording.quoted(name)
                            + " has an invisible character or a typographic quote: remove it, unless the running system has it too");
        } else if (source.hadNoBreakSpaces() && name.contains(" ")) {
            pool.warn(place, "no-break spaces were read as spaces: check those in " + Wording.quoted(name));
        }
    }
}
