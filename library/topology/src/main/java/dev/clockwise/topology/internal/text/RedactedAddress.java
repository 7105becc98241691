package dev.clockwise.topology.internal.text;

import dev.clockwise.Node;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Removes credentials from node addresses so that they can be displayed. Stateless. */
public final class RedactedAddress {

    /** Matches up to the last {@code @}, because a password may contain any character. */
    private static final Pattern CREDENTIALS = Pattern.compile("^([A-Za-z][A-Za-z0-9+.-]*://)?.*@", Pattern.DOTALL);

    /** Matches the query and fragment, which may also contain secrets. */
    private static final Pattern QUERY = Pattern.compile("[?#].*$", Pattern.DOTALL);

    private RedactedAddress() {}

    /** Returns the node's address without credentials, or null if it has no address. */
    public static @Nullable String of(Node node) {
        String address = node.address();
        return address == null ? null : of(address);
    }

    /** Returns the address without credentials, query or fragment. */
    public static String of(String address) {
        String withoutCredentials =
                CREDENTIALS.matcher(address).replaceFirst(match -> match.group(1) == null ? "" : match.group(1));
        return QUERY.matcher(withoutCredentials).replaceFirst("");
    }
}
