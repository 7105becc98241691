package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.Blanks;
import dev.clockwise.cli.options.NodeLists.Setting;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code ID=ADDRESS,…}. An address may hold commas, equals signs and a password, which no message shows. */
final class AddressList {

    private static final String SCHEME = "[A-Za-z][A-Za-z0-9+.-]*://";
    private static final Pattern LOGIN = Pattern.compile("(?s)(" + SCHEME + ")([^/?#]*)(@.*)");

    private static final Pattern NEXT = Pattern.compile(",([^,=@]+)=\\s*" + SCHEME);

    private AddressList() {}

    static List<Setting> parse(String option, String list, Topology topology, Terminal terminal) {
        List<Setting> settings = new ArrayList<>();
        Optional<Setting> next = Optional.of(
                first(list, topology)
                        .orElseThrow(
                                () -> new Fault(
                                        option
                                                + " or --replace must be ID=ADDRESS, with the id of a node of the topology: name one that is")));
        while (next.isPresent()) {
            Setting setting = next.get();
            String rest = setting.value();
            int end = -1;
            do {
                end = rest.indexOf(',', end + 1);
                next = end < 0
                        ? Optional.empty()
                        : first(rest.substring(end + 1), topology).filter(each -> isNoPassword(each.value()));
            } while (end >= 0 && next.isEmpty());
            String address = Blanks.strip(end < 0 ? rest : rest.substring(0, end));
            Matcher unknown = NEXT.matcher(address);
            if (unknown.find()) {
                throw new Fault(option + " or --replace must name nodes of the topology (was "
                        + Wording.quoted(Blanks.strip(unknown.group(1))) + "): correct the id");
            }
            settings.add(new Setting(setting.id(), encoded(setting.id(), address, terminal)));
        }
        return settings;
    }

    /** The longest id that the text starts with, and all that follows its equals sign. */
    private static Optional<Setting> first(String text, Topology topology) {
        for (int equals = text.lastIndexOf('='); equals > 0; equals = text.lastIndexOf('=', equals - 1)) {
            String name = text.substring(0, equals);
            Optional<Node> node = topology.node(name).or(() -> topology.node(Blanks.strip(name)));
            if (node.isPresent()) {
                return Optional.of(new Setting(node.get().id(), text.substring(equals + 1)));
            }
        }
        return Optional.empty();
    }

    /** Whether a text begins an address, and cannot be the rest of a password. */
    private static boolean isNoPassword(String text) {
        return text.split(SCHEME, -1)[0].indexOf('@') < 0;
    }

    /** Other programs read the stored address too, and not all of them take a second {@code @}. */
    private static String encoded(String id, String address, Terminal terminal) {
        Matcher parts = LOGIN.matcher(address);
        if (!parts.matches() || parts.group(2).indexOf('@') < 0) {
            return address;
        }
        terminal.report("note: @ in the login of node \"" + id + "\" is written as %40");
        return parts.group(1) + parts.group(2).replace("@", "%40") + parts.group(3);
    }
}
