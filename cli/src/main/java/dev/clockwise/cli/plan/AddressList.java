package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeLists.Setting;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code ID=ADDRESS,…}. Addresses may contain commas, equals signs and passwords, so they never appear in error
 * messages.
 */
final class AddressList {

    private static final String SCHEME = "[A-Za-z][A-Za-z0-9+.-]*://";
    private static final Pattern CREDENTIALS = Pattern.compile("(?s)(" + SCHEME + ")([^/?#]*)(@.*)");

    private static final Pattern NEXT_SETTING = Pattern.compile(",([^,=@]+)=\\s*" + SCHEME);

    private AddressList() {}

    static List<Setting> parse(String option, String list, Topology topology, Terminal terminal) {
        List<Setting> settings = new ArrayList<>();
        Optional<Setting> next = Optional.of(splitLeadingId(list, topology)
                .orElseThrow(() -> new CliException(
                        option + " or --replace must be ID=ADDRESS, where ID is a node in the topology")));
        while (next.isPresent()) {
            Setting setting = next.get();
            String rest = setting.value();
            int end = -1;
            do {
                end = rest.indexOf(',', end + 1);
                next = end < 0
                        ? Optional.empty()
                        : splitLeadingId(rest.substring(end + 1), topology)
                                .filter(candidate -> startsNewAddress(candidate.value()));
            } while (end >= 0 && next.isEmpty());
            String address = Whitespace.strip(end < 0 ? rest : rest.substring(0, end));
            Matcher unknown = NEXT_SETTING.matcher(address);
            if (unknown.find()) {
                throw new CliException(option + " or --replace refers to unknown node "
                        + Formatting.quoted(Whitespace.strip(unknown.group(1))) + ": correct the id");
            }
            settings.add(new Setting(setting.id(), encodeCredentials(setting.id(), address, terminal)));
        }
        return settings;
    }

    /**
     * Splits {@code ID=REST}, choosing the longest ID that is a node in the topology. Returns empty if no node matches.
     */
    private static Optional<Setting> splitLeadingId(String text, Topology topology) {
        for (int equals = text.lastIndexOf('='); equals > 0; equals = text.lastIndexOf('=', equals - 1)) {
            String name = text.substring(0, equals);
            Optional<Node> node = topology.node(name).or(() -> topology.node(Whitespace.strip(name)));
            if (node.isPresent()) {
                return Optional.of(new Setting(node.get().id(), text.substring(equals + 1)));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the text starts a new address, as opposed to continuing a password that contains a comma. */
    private static boolean startsNewAddress(String text) {
        return text.split(SCHEME, -1)[0].indexOf('@') < 0;
    }

    /**
     * Percent-encodes any {@code @} in the credentials, because other programs that read the address may not accept it.
     */
    private static String encodeCredentials(String id, String address, Terminal terminal) {
        Matcher parts = CREDENTIALS.matcher(address);
        if (!parts.matches() || parts.group(2).indexOf('@') < 0) {
            return address;
        }
        terminal.printErr("note: \"@\" in the credentials of node \"" + id + "\" was encoded as \"%40\"");
        return parts.group(1) + parts.group(2).replace("@", "%40") + parts.group(3);
    }
}
