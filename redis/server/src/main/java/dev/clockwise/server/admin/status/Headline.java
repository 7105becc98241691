package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A status message about a fleet, with its remedy.
 *
 * @param kind a machine-readable category
 * @param since when the condition started, or null if unknown
 * @param command a suggested command, or an empty string
 * @param ifAllRoutersAgree replaces the text and the command if every connected router reports this headline
 */
public record Headline(
        Level level,
        String kind,
        String title,
        String text,
        @Nullable Instant since,
        String command,
        @OmitIfNull @Nullable Advice ifAllRoutersAgree) {

    /** The kinds that make a fleet without health problems unhealthy. */
    private static final Set<String> ALERT_KINDS = Set.of("rejections", "unserved-keys", "move-failed");

    /** Ids often differ in a few characters anywhere, so only absurdly long ones are abbreviated. */
    private static final int MAX_ID_LENGTH = 260;

    private static final int MAX_ADDRESS_LENGTH = 300;
    private static final int MAX_LISTED_ADDRESSES = 3;

    /** The urgency of a headline, highest first. */
    public enum Level {
        /** Commands are failing. */
        FAILING,
        /** All keys are served, but something needs attention. */
        WARNING,
        /** A move or resync is in progress. */
        WORKING,
        /** The fleet is healthy. */
        WELL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A remedy, and a command line for it that may be empty. */
    public record Advice(String text, String command) {}

    static Headline of(Level level, String kind, String title, String text) {
        return new Headline(level, kind, title, text, null, "", null);
    }

    Headline withSince(@Nullable Instant start) {
        return new Headline(level, kind, title, text, start, command, ifAllRoutersAgree);
    }

    Headline withCommand(String suggestion) {
        return new Headline(level, kind, title, text, since, suggestion, ifAllRoutersAgree);
    }

    Headline withAdviceIfAllRoutersAgree(Advice advice) {
        return new Headline(level, kind, title, text, since, command, advice);
    }

    /** Returns whether {@code clockwise status} reports a warning for this headline, although all keys are served. */
    public boolean isAlert() {
        boolean isStalledMove = kind.equals("move") && level == Level.WARNING;
        return isStalledMove || ALERT_KINDS.contains(kind);
    }

    /** Formats a node's id for a message. */
    public static String formatId(String id) {
        return Formatting.abbreviateMessage(id, MAX_ID_LENGTH);
    }

    /** Builds a sentence whose subject is the node's id or, for several nodes, their count. */
    static String describeNodes(List<String> ids, String singular, String plural) {
        return ids.size() == 1
                ? formatId(ids.get(0)) + " " + singular
                : Formatting.count(ids.size()) + " nodes " + plural;
    }

    /** Returns a sentence with the nodes' addresses, without credentials, and a space. Empty if there are no nodes. */
    public static String describeAddresses(List<Node> nodes) {
        return switch (nodes.size()) {
            case 0 -> "";
            case 1 -> "Address: " + formatAddress(nodes.get(0)) + ". ";
            default ->
                "Addresses: "
                        + Formatting.list(
                                nodes.stream()
                                        .map(node -> formatId(node.id()) + " at " + formatAddress(node))
                                        .toList(),
                                MAX_LISTED_ADDRESSES)
                        + ". ";
        };
    }

    static String formatAddress(Node node) {
        return Formatting.abbreviateMessage(
                Objects.requireNonNullElse(RedactedAddress.of(node), node.id()), MAX_ADDRESS_LENGTH);
    }
}
