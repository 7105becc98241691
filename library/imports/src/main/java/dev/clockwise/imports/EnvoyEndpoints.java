package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.topology.internal.document.Place;
import dev.clockwise.topology.internal.document.Value;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Imports the endpoints of an Envoy cluster as the nodes of a pool. Not thread-safe. */
final class EnvoyEndpoints {

    private static final Pattern IP = Pattern.compile("[0-9.]+");

    /** An IPv6 address with an uppercase digit, a leading zero, or zeros that Envoy would compress to "::". */
    private static final Pattern NON_CANONICAL_IPV6 =
            Pattern.compile("\\[.*([A-F]|\\b0[0-9a-f]|\\b0:0\\b|\\b0::|::0\\b).*]:\\d+");

    /** The health status names, indexed by protobuf enum number. */
    private static final List<String> HEALTH_STATUSES =
            List.of("UNKNOWN", "HEALTHY", "UNHEALTHY", "DRAINING", "TIMEOUT", "DEGRADED");

    private static final List<String> UNHEALTHY_STATUSES = HEALTH_STATUSES.subList(2, HEALTH_STATUSES.size());

    /**
     * Envoy's default overprovisioning factor. If the healthy fraction times this factor is below 100%, other endpoints
     * also receive requests.
     */
    private static final int OVERPROVISIONING_PERCENT = 140;

    private final Pool pool;
    private final EnvoyPolicy policy;
    private final String discoveryType;
    private int localityCount;
    private int endpointCount;
    private int healthyCount;

    EnvoyEndpoints(Pool pool, EnvoyPolicy policy, String discoveryType) {
        this.pool = pool;
        this.policy = policy;
        this.discoveryType = discoveryType;
    }

    /** Adds the cluster's endpoints to the pool, or marks the pool as unsupported if it has none. */
    void addAll(Mapping cluster) {
        Mapping assignment = ConfigFields.mapping(cluster, "load_assignment");
        if (assignment == null || assignment.find("endpoints") == null) {
            pool.markUnsupported(
                    cluster.place(),
                    discoveryType.equals("EDS")
                            ? "the endpoints come from a management server (EDS) and are not in this file"
                            : cluster.find("hosts") != null
                                    ? "the cluster uses the \"hosts\" field of the v2 API: convert it to"
                                            + " load_assignment"
                                    : "the cluster has no load_assignment with endpoints");
            return;
        }
        for (Value locality : ConfigFields.items(assignment, "endpoints")) {
            localityCount++;
            addLocality(locality.mapping("a locality of endpoints"));
        }
        if (!pool.hasNodes()) {
            pool.markUnsupported(cluster.place(), "the cluster has no endpoints");
        }
        ConfigToken factor = ConfigFields.scalar(ConfigFields.mapping(assignment, "policy"), "overprovisioning_factor");
        long percent = factor == null
                ? OVERPROVISIONING_PERCENT
                : factor.integer("overprovisioning_factor", 1, 4_294_967_295L);
        if (healthyCount < endpointCount && healthyCount * percent < endpointCount * 100L) {
            pool.warn(
                    cluster.place(),
                    "only " + healthyCount + " of " + endpointCount
                            + " endpoints are healthy, so Envoy might send keys to unhealthy endpoints or to the"
                            + " next priority level");
        }
    }

    private void addLocality(Mapping locality) {
        ConfigToken priority = ConfigFields.scalar(locality, "priority");
        if (priority != null && priority.integer("priority", 0, 128) > 0) {
            pool.note(
                    priority.location(),
                    "endpoints of priority " + priority.text()
                            + " were not imported: they receive keys only while higher-priority endpoints are failing");
            return;
        }
        if (ConfigFields.find(locality, "lb_endpoints") == null) {
            return;
        }
        ConfigToken weight = ConfigFields.scalar(locality, "load_balancing_weight");
        long weightValue = weight == null ? 0 : weight.integer("load_balancing_weight", 1, 4_294_967_295L);
        if (policy.localityWeighted() && weight == null) {
            pool.note(
                    locality.place(),
                    "endpoints of a locality without load_balancing_weight are imported with weight 0,"
                            + " because that locality receives no keys");
        }
        for (Value endpoint : ConfigFields.items(locality, "lb_endpoints")) {
            addEndpoint(endpoint.mapping("an endpoint"), weightValue);
        }
    }

    private void addEndpoint(Mapping lbEndpoint, long localityWeight) {
        Mapping endpoint = ConfigFields.mapping(lbEndpoint, "endpoint");
        ConfigToken weight = ConfigFields.scalar(lbEndpoint, "load_balancing_weight");
        long weightValue = weight == null ? 1 : weight.integer("load_balancing_weight", 1, 999_999_999);
        Place location = lbEndpoint.place();
        String address = address(location, endpoint);
        ConfigToken health = ConfigFields.enumValue(lbEndpoint, "health_status", HEALTH_STATUSES);
        boolean unhealthy =
                health != null && UNHEALTHY_STATUSES.contains(health.oneOf("health_status", HEALTH_STATUSES));
        endpointCount++;
        healthyCount += unhealthy ? 0 : 1;
        boolean excluded = unhealthy || (policy.localityWeighted() && localityWeight == 0);
        if (health != null && unhealthy) {
            pool.note(
                    health.location(),
                    "endpoint " + Formatting.quoted(address) + " is imported with weight 0: its health_status is "
                            + Formatting.abbreviate(health.text()));
        }
        String label = label(location, lbEndpoint, endpoint, address);
        pool.addNode(location, location.check(() -> {
            Node node = Node.of(address).withWeight(excluded ? 0 : weightValue);
            node = label.equals(address) ? node : node.withAttribute("name", label);
            return policy.localityWeighted() ? inLocality(node, localityWeight) : node;
        }));
    }

    private Node inLocality(Node node, long weight) {
        return node.withAttribute("locality", Integer.toString(localityCount))
                .withAttribute("localityWeight", Long.toString(weight));
    }

    /**
     * Returns the string that Envoy hashes for an endpoint: its metadata {@code hash_key}, its host name or its
     * address.
     */
    private String label(Place location, Mapping lbEndpoint, @Nullable Mapping endpoint, String address) {
        Mapping filters = ConfigFields.mapping(ConfigFields.mapping(lbEndpoint, "metadata"), "filter_metadata");
        ConfigToken key = ConfigFields.scalar(ConfigFields.mapping(filters, "envoy.lb"), "hash_key");
        if (key != null && !key.text().isEmpty()) {
            return key.text();
        }
        if (policy.useHostname()) {
            ConfigToken hostname = ConfigFields.scalar(endpoint, "hostname");
            if (hostname != null && !hostname.text().isEmpty()) {
                return hostname.text();
            }
            if (discoveryType.endsWith("_DNS")) {
                return host(address);
            }
            pool.markUnsupported(
                    location, "use_hostname_for_hashing needs a hostname for endpoint " + Formatting.quoted(address));
        } else if (discoveryType.endsWith("_DNS") && !isIp(address)) {
            pool.markUnsupported(
                    location,
                    "Envoy hashes the IP address that " + Formatting.quoted(address)
                            + " resolves to: replace the names with IP addresses");
        } else if (NON_CANONICAL_IPV6.matcher(address).matches()) {
            pool.warn(
                    location,
                    "Envoy hashes an IPv6 address in its shortest form, in lower case: write "
                            + Formatting.quoted(address) + " that way");
        }
        return address;
    }

    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    private static boolean isIp(String address) {
        return address.startsWith("[")
                || address.startsWith("/")
                || IP.matcher(host(address)).matches();
    }

    private static String address(Place location, @Nullable Mapping endpoint) {
        Mapping address = ConfigFields.mapping(endpoint, "address");
        Mapping socket = ConfigFields.mapping(address, "socket_address");
        ConfigToken pipe = ConfigFields.scalar(ConfigFields.mapping(address, "pipe"), "path");
        if (pipe != null) {
            return pipe.text();
        }
        ConfigToken host = ConfigFields.scalar(socket, "address");
        ConfigToken port = ConfigFields.scalar(socket, "port_value");
        if (host == null || port == null) {
            throw location.error(
                    "an endpoint must have either a socket_address with address and port_value, or a pipe");
        }
        return new HostAndPort(host.text(), (int) port.integer("port_value", 0, 65_535)).toString();
    }
}
