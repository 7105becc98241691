package dev.clockwise.imports;

import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Imports the output of Redis {@code CLUSTER NODES}, or a {@code nodes.conf} file. */
final class RedisNodesImporter {

    private static final Pattern NODE_LINE =
            Pattern.compile("\\s*+[0-9a-f]{40}\\s++\\S++\\s++[a-z,?]++\\s++(-|[0-9a-f]{40})\\s.*");

    /** Matches part of a node line that was truncated or wrapped. */
    private static final Pattern FRAGMENT = Pattern.compile("[0-9a-f]{16}|:\\d++@\\d|connected(\\s|$)|^[\\s\\d-]++$");

    private static final Pattern ID = Pattern.compile("[0-9a-f]{40}");
    private static final Pattern OTHER_PORT = Pattern.compile(",(tls|tcp)-port=(\\d+)");
    private static final int FIXED_FIELD_COUNT = 8;

    private RedisNodesImporter() {}

    static boolean recognizes(ConfigText source) {
        return source.hasLine(NODE_LINE);
    }

    static List<Pool> read(ConfigText source) {
        ClusterPoolBuilder builder = new ClusterPoolBuilder(source.location(1, 1));
        List<Boolean> isNodeLine = source.lines().stream()
                .map(line -> NODE_LINE.matcher(line).matches())
                .toList();
        int first = isNodeLine.indexOf(true) + 1;
        int last = isNodeLine.lastIndexOf(true) + 1;
        for (int line = 1; line <= source.lines().size(); line++) {
            List<ConfigToken> fields = source.tokenizeLine(line);
            if (fields.isEmpty() || fields.get(0).is("vars")) {
                continue;
            }
            boolean outside = first > 0 && (line < first || line > last);
            if (outside && !FRAGMENT.matcher(source.lines().get(line - 1)).find()) {
                builder.pool().skipLine(line);
            } else {
                parseNode(builder, fields);
            }
        }
        return List.of(builder.build(source.location(1, 1)));
    }

    private static void parseNode(ClusterPoolBuilder builder, List<ConfigToken> fields) {
        ConfigToken id = fields.get(0);
        if (!ID.matcher(id.text()).matches()) {
            throw id.mismatch("the id of a node", "40 hexadecimal digits");
        }
        if (fields.size() < FIXED_FIELD_COUNT) {
            throw id.error("a node must have " + FIXED_FIELD_COUNT + " fields, ending with its link state (had "
                    + fields.size() + ")");
        }
        List<String> flags = List.of(fields.get(2).text().split(",", -1));
        if (flags.contains("slave") || flags.contains("replica")) {
            builder.addReplica();
            return;
        }
        String address = fields.get(1).text().replaceFirst("@.*|,.*", "");
        if (flags.contains("handshake") || !flags.contains("master")) {
            builder.pool()
                    .note(
                            id.location(),
                            "node " + Formatting.quoted(address)
                                    + " was not imported, because it is not a cluster member yet ("
                                    + fields.get(2).text() + ")");
            return;
        }
        if (flags.contains("fail") || flags.contains("fail?")) {
            builder.pool()
                    .note(
                            id.location(),
                            "node " + Formatting.quoted(address)
                                    + " is flagged as failing; it keeps its slots until a replica takes over");
        }
        BitSet slots = new BitSet();
        for (ConfigToken token : fields.subList(FIXED_FIELD_COUNT, fields.size())) {
            if (token.text().startsWith("[")) {
                builder.pool()
                        .warn(
                                token.location(),
                                "slot " + Formatting.quoted(token.text())
                                        + " is being migrated: some of its keys are on the other node");
            } else {
                addSlots(slots, token);
            }
        }
        builder.addPrimary(id, routerAddress(builder.pool(), fields.get(1), address), slots);
    }

    /**
     * Returns the address that a router should use, or an empty string if there is none. Port 0 means disabled. If
     * nodes.conf has a {@code tcp-port}, the port after the host is the TLS port.
     */
    private static String routerAddress(Pool pool, ConfigToken field, String address) {
        int colon = address.lastIndexOf(':');
        Map<String, String> ports = new HashMap<>();
        OTHER_PORT.matcher(field.text()).results().forEach(port -> ports.put(port.group(1), port.group(2)));
        String listedPort = address.substring(colon + 1);
        String tcpPort = ports.getOrDefault("tcp", listedPort);
        String tlsPort = ports.getOrDefault("tls", ports.containsKey("tcp") ? listedPort : "0");
        if (colon < 1 || (tcpPort.equals("0") && tlsPort.equals("0"))) {
            pool.warn(
                    field.location(),
                    "a master has no " + (colon < 1 ? "host" : "port") + " in its address " + Formatting.quoted(address)
                            + ": set the address in the topology before running clockwise up");
            return "";
        }
        String host = address.substring(0, colon + 1);
        return tcpPort.equals("0")
                ? "rediss://" + HostAndPort.bracketed(host + tlsPort)
                : HostAndPort.bracketed(host + tcpPort);
    }

    private static void addSlots(BitSet slots, ConfigToken token) {
        int dash = token.text().indexOf('-');
        if (dash < 0) {
            ClusterPoolBuilder.setRange(slots, token, token);
        } else {
            ClusterPoolBuilder.setRange(slots, token.substring(0, dash), token.substring(dash + 1));
        }
    }
}
