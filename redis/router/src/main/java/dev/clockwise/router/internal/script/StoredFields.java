package dev.clockwise.router.internal.script;

import dev.clockwise.router.internal.fence.ReservedKeys;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of the hash fields in which routers store scripts, as in specs/formats/scripts-v1.md. */
public final class StoredFields {
    private static final Pattern BODY = Pattern.compile("body ([0-9a-f]{40}) (\\d{1,9}) (\\d{1,9}) (\\d{1,18})");
    private static final Pattern UNGUARDED = Pattern.compile("unguarded (\\d{1,9}) ((?:function|script) \\w{1,64})");

    private StoredFields() {}

    /**
     * Returns the hash that has the fields. Replication does not keep its guards for long, and without replication routers
     * read the other hash as a whole with each health check.
     */
    public static String key(boolean replicated) {
        return ReservedKeys.REPLICATION + (replicated ? "" : ":guards");
    }

    static boolean isOurs(String field) {
        return BODY.matcher(field).matches() || UNGUARDED.matcher(field).matches();
    }

    /**
     * The field of a script's body.
     *
     * @param hour the epoch hour in which the script was last in use by its SHA; 0 if it was only sent with EVAL
     * @param sinceMillis when the script was first stored
     */
    record Body(String sha, int bytes, long hour, long sinceMillis) {
        /** All routers keep the first scripts in this order. A flood of new scripts does not displace those in use. */
        static final Comparator<Body> BY_PRIORITY = Comparator.comparingLong((Body body) -> -body.hour)
                .thenComparingLong(Body::sinceMillis)
                .thenComparing(Body::sha);

        static Stream<Body> parseAll(List<String> fields) {
            return fields.stream()
                    .map(BODY::matcher)
                    .filter(Matcher::matches)
                    .map(parts -> new Body(
                            parts.group(1),
                            Integer.parseInt(parts.group(2)),
                            Long.parseLong(parts.group(3)),
                            Long.parseLong(parts.group(4))));
        }

        Body merge(Body other) {
            return new Body(sha, bytes, Math.max(hour, other.hour), Math.min(sinceMillis, other.sinceMillis));
        }

        String field() {
            return "body " + sha + " " + bytes + " " + hour + " " + sinceMillis;
        }
    }

    /**
     * The field of a function or script that has run without the guard.
     *
     * @param name such as {@code function enqueue} or {@code script SHA}
     * @param day the epoch day of its last call
     */
    public record Unguarded(String name, long day) {
        public static Stream<Unguarded> parseAll(List<String> fields) {
            return fields.stream()
                    .map(UNGUARDED::matcher)
                    .filter(Matcher::matches)
                    .map(parts -> new Unguarded(parts.group(2), Long.parseLong(parts.group(1))));
        }

        String field() {
            return "unguarded " + day + " " + name;
        }
    }
}
