package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.ClientName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A router's announcement, on one node, of the topology it serves. It is encoded in a connection name, so it can be
 * read with {@code CLIENT LIST} and disappears when the router exits. Routers of two releases compare these records
 * during an upgrade, so further facts belong in {@link RouterDetails}.
 *
 * @param router the name that the router uses for its other connections
 * @param role the result of {@link #roleOf} for this node, or {@link #CHANGING} or {@link #UNREPORTED}
 * @param rerouteTtlMillis the TTL of keys that the router writes to fallback nodes; 0 if it does not reroute
 * @param addressDigest the result of {@link #digestAddresses}, or only its short hash if the router has announced no
 *     details; compare it with {@link #hasAddresses}
 * @param canPublish whether the router may publish a topology; null if unknown
 * @param supportsReplication whether the router can serve a replicated topology
 */
public record Presence(
        String router,
        String role,
        long version,
        long rerouteTtlMillis,
        String addressDigest,
        @Nullable Boolean canPublish,
        boolean supportsReplication) {
    /** The role reported while the router is switching to a new topology. */
    public static final String CHANGING = "changing";

    /** The role used for a router that is connected but has no presence record. */
    public static final String UNREPORTED = "";

    /**
     * The longest time for which a live router leaves all its connections idle. Even without health checks and
     * heartbeats, a router that announces itself reads one node's client list every ten seconds.
     */
    private static final int MAX_IDLE_SECONDS = 15;

    private static final Pattern NAME =
            Pattern.compile("(\\S+/[0-9a-f]{8})(?:,serves:([\\w-]+),version:(\\d{1,19}),stand-in:(\\d{1,18}),at:(\\w*)"
                    + "(?:,store:(\\w+))?(,can:replicate)?)?");

    /**
     * Returns the node's role: a digest of the placement, the database count and the node id. Servers with equal roles
     * own the same keys.
     */
    public static String roleOf(Topology topology, Node node) {
        return roleOf(layoutOf(topology), node);
    }

    /** Returns the part of the role that all nodes share. */
    public static String layoutOf(Topology topology) {
        return topology.placementFingerprint() + (topology.databases() == 1 ? "" : "/" + topology.databases());
    }

    public static String roleOf(String layout, Node node) {
        return UUID.nameUUIDFromBytes((layout + " " + node.id()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /**
     * Returns a digest of the nodes' hosts and ports. Passwords are excluded, because other clients can read the digest.
     * It starts with the short hash of a presence record, which similar addresses can share.
     */
    public static String digestAddresses(Topology topology) {
        List<String> addresses =
                topology.nodes().stream().map(NodeClientFactory::hostAndPort).toList();
        return Integer.toHexString(addresses.hashCode()) + "-"
                + UUID.nameUUIDFromBytes(String.join(" ", addresses).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the router's addresses match a digest. If either is only a short hash, that decides. */
    public boolean hasAddresses(String digest) {
        return addressDigest.equals(digest)
                || addressDigest.equals(shortHashOf(digest))
                || shortHashOf(addressDigest).equals(digest);
    }

    private static String shortHashOf(String digest) {
        return digest.split("-", 2)[0];
    }

    /** Returns whether a connection has been idle for too long to prove that its router is alive. */
    static boolean isIdle(ClientEntry client) {
        return client.number("idle") > MAX_IDLE_SECONDS;
    }

    /** Like {@link #parseAll}, but omits routers whose connections are all idle. Not suitable for safety decisions. */
    static List<Presence> parseActive(List<ClientEntry> clients) {
        Set<String> active = parseAll(
                        clients.stream().filter(client -> !isIdle(client)).toList())
                .stream()
                .map(Presence::router)
                .collect(Collectors.toSet());
        return parseAll(clients).stream()
                .filter(presence -> active.contains(presence.router()))
                .toList();
    }

    /** Returns the routers found in a {@code CLIENT LIST} reply, including dead ones whose connections remain open. */
    public static List<Presence> parseAll(List<ClientEntry> clients) {
        List<Presence> records = new ArrayList<>();
        Map<String, Long> versionsWithoutRecord = new LinkedHashMap<>();
        // The two connections are renamed separately, so a digest counts only for its version and short hash.
        Map<List<String>, String> digests = new HashMap<>();
        for (RouterDetails details : RouterDetails.parseAll(clients)) {
            digests.put(
                    List.of(details.router(), Long.toString(details.version()), shortHashOf(details.addressDigest())),
                    details.addressDigest());
        }
        for (ClientEntry client : clients) {
            ClientName clientName = client.name();
            Matcher name = NAME.matcher(clientName.owner());
            if (!name.matches()) {
                continue;
            }
            if (name.group(2) != null) {
                records.add(new Presence(
                        name.group(1),
                        name.group(2),
                        Long.parseUnsignedLong(name.group(3)),
                        Long.parseLong(name.group(4)),
                        digests.getOrDefault(List.of(name.group(1), name.group(3), name.group(5)), name.group(5)),
                        name.group(6) == null ? null : name.group(6).equals("writes"),
                        name.group(7) != null));
            } else if (!clientName.isMover()) {
                versionsWithoutRecord.merge(
                        clientName.owner(), clientName.hasVersion() ? clientName.version() : 0, Math::max);
            }
        }
        records.forEach(presence -> versionsWithoutRecord.remove(presence.router()));
        versionsWithoutRecord.forEach(
                (router, version) -> records.add(new Presence(router, UNREPORTED, version, 0, "", null, false)));
        return records;
    }

    public String toClientName() {
        return router + ",serves:" + role + ",version:" + version + ",stand-in:" + rerouteTtlMillis + ",at:"
                + shortHashOf(addressDigest)
                + (canPublish == null ? "" : canPublish ? ",store:writes" : ",store:reads")
                + (supportsReplication ? ",can:replicate" : "");
    }
}
