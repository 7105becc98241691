package dev.clockwise.router.fleet;

import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.topology.internal.text.Formatting;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the servers that serve reads, with ring replication, Sentinel or Redis Cluster. If no selected server is in
 * sync and reachable, a read goes to the primary. Immutable.
 *
 * @param from the servers to read from
 * @param zone the router's own zone, which {@link From#ZONE} requires; otherwise null
 * @param serverZones the zones of servers by {@code HOST:PORT}, host or CIDR subnet. They take precedence over the
 *     topology and over Valkey's {@code availability_zone}.
 * @param confirmMisses whether a miss on a Redis Cluster replica is read again from the primary. Redis replicas, unlike
 *     those of Valkey 8, report keys as missing while their slot is migrating.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record ReadPolicy(From from, @Nullable String zone, Map<String, String> serverZones, boolean confirmMisses) {

    /** The default: all reads go to the primary. */
    public static final ReadPolicy PRIMARY = of(From.PRIMARY);

    /** The servers to read from. If several qualify, each read chooses one at random. */
    public enum From {
        /** The primary. */
        PRIMARY,
        /** Any replica. */
        REPLICA,
        /** The primary or any replica. */
        ANY,
        /** The primary or any replica in the router's zone. */
        ZONE
    }

    /** Validates the policy. */
    public ReadPolicy {
        if (from == From.ZONE && (zone == null || zone.isBlank())) {
            throw new IllegalArgumentException(
                    "the read policy \"zone\" requires the router's zone: set readPolicy.zone or CLOCKWISE_ZONE, or use ReadPolicy.ofZone in Java");
        }
        if (from != From.ZONE && zone != null) {
            throw new IllegalArgumentException("the router's zone applies only to the read policy \"zone\" (was \""
                    + from.name().toLowerCase(Locale.ROOT) + "\"): change the policy, or remove the zone");
        }
        serverZones = Map.copyOf(serverZones);
        if (serverZones.values().stream().anyMatch(value -> prefixLength(value) >= 0)) {
            throw new IllegalArgumentException(
                    "serverZones maps servers to zones, not the reverse: write 10.0.1.0/24: ZONE");
        }
        for (String server : serverZones.keySet()) {
            if (!server.matches("[\\w.:\\[\\]-]+") && prefixLength(server) < 0) {
                throw new IllegalArgumentException("invalid server " + Formatting.quoted(server)
                        + " in serverZones: use HOST, HOST:PORT or a subnet such as 10.0.1.0/24");
            }
        }
    }

    /** Returns a policy that does not depend on zones. */
    public static ReadPolicy of(From from) {
        return new ReadPolicy(from, null, Map.of(), true);
    }

    /** Returns the policy that prefers the servers in the router's zone. */
    public static ReadPolicy ofZone(String zone) {
        return new ReadPolicy(From.ZONE, zone, Map.of(), true);
    }

    /** Returns a copy with the given server zones. */
    public ReadPolicy withServerZones(Map<String, String> zones) {
        return new ReadPolicy(from, zone, zones, confirmMisses);
    }

    /**
     * Returns whether this policy selects a server with the given role and zone.
     *
     * @hidden internal
     */
    public boolean selects(boolean isPrimary, String serverZone) {
        return switch (from) {
            case PRIMARY -> isPrimary;
            case REPLICA -> !isPrimary;
            case ANY -> true;
            case ZONE -> serverZone.equals(zone);
        };
    }

    /**
     * Returns the zone of the most specific match in {@link #serverZones}. Host names are not resolved.
     *
     * @hidden internal
     */
    public Optional<String> zoneOf(String host, int port) {
        InetAddress ip = NetUtil.createInetAddressFromIpAddressString(host);
        Stream<String> subnets = serverZones.keySet().stream()
                .filter(subnet -> ip != null && prefixLength(subnet) >= 0)
                .filter(subnet ->
                        new IpSubnetFilterRule(subnet, IpFilterRuleType.ACCEPT).matches(new InetSocketAddress(ip, 0)))
                .sorted(Comparator.comparingInt(ReadPolicy::prefixLength).reversed());
        return Stream.concat(Stream.of(NetUtil.toSocketAddressString(host, port), host), subnets)
                .filter(serverZones::containsKey)
                .findFirst()
                .map(serverZones::get);
    }

    /** Returns the prefix length of a CIDR subnet, or -1 for any other text. */
    private static int prefixLength(String text) {
        String[] parts = text.split("/", -1);
        byte[] ip = text.matches("[^/]+/[0-9]{1,3}") ? NetUtil.createByteArrayFromIpAddressString(parts[0]) : null;
        return ip != null && Integer.parseInt(parts[1]) <= Byte.SIZE * ip.length ? Integer.parseInt(parts[1]) : -1;
    }

    /**
     * Checks this policy against a router's other settings.
     *
     * @throws IllegalArgumentException if they contradict each other
     * @hidden internal
     */
    public void requireCompatible(FailurePolicy failurePolicy, ReplicationOptions replication) {
        if (from != From.PRIMARY && replication.reads() == ReplicationOptions.Reads.QUORUM) {
            throw new IllegalArgumentException(
                    "replica reads cannot be combined with \"reads: quorum\", which reads from the primary: remove one of the two settings");
        }
        if (from != From.PRIMARY && failurePolicy == FailurePolicy.REROUTE) {
            throw new IllegalArgumentException(
                    "replica reads cannot be combined with \"policy: reroute\", which is for nodes without replicas: remove one of the two settings");
        }
    }
}
