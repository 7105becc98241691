package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a router serves at a node. It is the name of a connection, so {@code CLIENT LIST} shows it, and it goes when the
 * router goes.
 *
 * @param router the name of the router's other connections
 * @param serves the {@linkplain #role role} of this server, {@link #CHANGING} or {@link #UNTOLD}
 * @param standInMillis how long keys live that the router writes at stand-ins; 0 if it does not reroute
 * @param addresses a digest of the hosts and ports of all its nodes
 * @param writesStore whether the router may publish a topology; null if that is unknown
 * @param replicates whether it can serve a replicated topology
 */
public record Presence(
        String router,
        String serves,
        long version,
        long standInMillis,
        String addresses,
        @Nullable Boolean writesStore,
        boolean replicates) {
    public static final String CHANGING = "changing";

    /** The router is connected, but it shows no presence record. */
    public static final String UNTOLD = "";

    private static final Pattern NAME =
            Pattern.compile("(\\S+/[0-9a-f]{8})(?:,serves:([\\w-]+),version:(\\d{1,19}),stand-in:(\\d{1,18}),at:(\\w*)"
                    + "(?:,store:(\\w+))?(,can:replicate)?)?");

    /** A digest of the placement and the node's id. Servers with equal roles own the same keys. */
    public static String role(Topology topology, Node node) {
        return UUID.nameUUIDFromBytes(
                        (topology.placementFingerprint() + " " + node.id()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Passwords are left out: others can read the digest. */
    public static String addresses(Topology topology) {
        return Integer.toHexString(
                topology.nodes().stream().map(Nodes::place).toList().hashCode());
    }

    /** The routers in a reply to {@code CLIENT LIST}. */
    public static List<Presence> in(List<ClientEntry> clients) {
        List<Presence> plates = new ArrayList<>();
        Map<String, Long> silent = new LinkedHashMap<>();
        for (ClientEntry client : clients) {
            ClientName clientName = client.name();
            Matcher name = NAME.matcher(clientName.owner());
            if (!name.matches()) {
                continue;
            }
            if (name.group(2) != null) {
                plates.add(new Presence(
                        name.group(1),
                        name.group(2),
                        Long.parseUnsignedLong(name.group(3)),
                        Long.parseLong(name.group(4)),
                        name.group(5),
                        name.group(6) == null ? null : name.group(6).equals("writes"),
                        name.group(7) != null));
            } else if (!clientName.isMover()) {
                silent.merge(clientName.owner(), clientName.hasVersion() ? clientName.version() : 0, Math::max);
            }
        }
        plates.forEach(plate -> silent.remove(plate.router()));
        silent.forEach((router, version) -> plates.add(new Presence(router, UNTOLD, version, 0, "", null, false)));
        return plates;
    }

    public String name() {
        return router + ",serves:" + serves + ",version:" + version + ",stand-in:" + standInMillis + ",at:" + addresses
                + (writesStore == null ? "" : writesStore ? ",store:writes" : ",store:reads")
                + (replicates ? ",can:replicate" : "");
    }
}
