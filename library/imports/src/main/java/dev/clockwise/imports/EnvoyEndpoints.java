package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The endpoints of a cluster of Envoy. Not thread-safe. */
final class EnvoyEndpoints {

    private static final Pattern IP = Pattern.compile("[0-9.]+");

    /** An IPv6 address with an upper-case digit, a leading zero, or zeros that Envoy writes as two colons. */
    private static final Pattern LONG_IPV6 =
            Pattern.compile("\\[.*([A-F]|\\b0[0-9a-f]|\\b0:0\\b|\\b0::|::0\\b).*]:\\d+");

    /** By number. */
    private static final List<String> HEALTH =
            List.of("UNKNOWN", "HEALTHY", "UNHEALTHY", "DRAINING", "TIMEOUT", "DEGRADED");

    private static final List<String> AWAY = HEALTH.subList(2, HEALTH.size());

    /** Envoy's default. While the healthy part of the endpoints times this is below 100 %, others get requests too. */
    private static final int OVERPROVISIONING_PERCENT = 140;

    private static final Set<String> ASSIGNMENT = Set.of("@type", "clusterName", "endpoints", "policy");
    private static final Set<String> LOCALITY = Set.of("lbEndpoints", "loadBalancingWeight", "priority");
    private static final Set<String> ENTRY = Set.of("endpoint", "healthStatus", "metadata", "loadBalancingWeight");
    private static final Set<String> ENDPOINT = Set.of("address", "hostname");

    private final Pool pool;
    private final EnvoyPolicy policy;
    private final String type;
    private int localities;
    private int endpointCount;
    private int healthyCount;

    EnvoyEndpoints(Pool pool, EnvoyPolicy policy, String type) {
        this.pool = pool;
        this.policy = policy;
        this.type = type;
    }

    /** Adds those of the cluster to its pool, or says there why it has none. */
    void addAll(Mapping cluster) {
        Mapping assignment = Fields.mapping(cluster, "load_assignment");
        EnvoyImporter.leaveOut(pool, assignment, ASSIGNMENT);
        if (assignment == null || assignment.find("endpoints") == null) {
            pool.refuse(
                    cluster.place(),
                    type.equals("EDS")
                            ? "its endpoints come from a management server (EDS): they are not in this file"
                            : cluster.find("hosts") != null
                                    ? "it lists hosts, as version 2 of the API did: write them as load_assignment"
                                    : "it has no load_assignment with endpoints");
            return;
        }
        for (Value locality : Fields.items(assignment, "endpoints")) {
            localities++;
            addLocality(locality.mapping("a locality of endpoints"));
        }
        if (!pool.hasNodes()) {
            pool.refuse(cluster.place(), "it has no endpoints");
        }
        Word factor = Fields.word(Fields.mapping(assignment, "policy"), "overprovisioning_factor");
        long percent = factor == null
                ? OVERPROVISIONING_PERCENT
                : factor.integer("overprovisioning_factor", 1, 4_294_967_295L);
        if (healthyCount < endpointCount && healthyCount * percent < endpointCount * 100L) {
            pool.warn(
                    cluster.place(),
                    "only " + healthyCount + " of " + endpointCount
                            + " endpoints are healthy: Envoy may then send keys to the others, or to the next priority");
        }
    }

    private void addLocality(Mapping locality) {
        EnvoyImporter.leaveOut(pool, locality, LOCALITY);
        Word priority = Fields.word(locality, "priority");
        if (priority != null && priority.integer("priority", 0, 128) > 0) {
            pool.note(
                    priority.place(),
                    "endpoints of priority " + priority.text()
                            + " were left out: they get keys only while those before fail");
            return;
        }
        if (Fields.find(locality, "lb_endpoints") == null) {
            return;
        }
        Word weight = Fields.word(locality, "load_balancing_weight");
        long weighs = weight == null ? 0 : weight.integer("load_balancing_weight", 1, 4_294_967_295L);
        if (policy.weighsLocalities() && weight == null) {
            pool.note(
                    locality.place(),
                    "endpoints of a locality without load_balancing_weight weigh 0 here, as it gets no keys");
        }
        for (Value endpoint : Fields.items(locality, "lb_endpoints")) {
            add(endpoint.mapping("an endpoint"), weighs);
        }
    }

    private void add(Mapping described, long localityWeight) {
        Mapping endpoint = Fields.mapping(described, "endpoint");
        EnvoyImporter.leaveOut(pool, described, ENTRY);
        EnvoyImporter.leaveOut(pool, endpoint, ENDPOINT);
        Word weight = Fields.word(described, "load_balancing_weight");
        long weighs = weight == null ? 1 : weight.integer("load_balancing_weight", 1, 999_999_999);
        Place place = described.place();
        String address = address(place, endpoint);
        Word health = Fields.choice(described, "health_status", HEALTH);
        boolean sick = health != null && AWAY.contains(health.oneOf("health_status", HEALTH));
        endpointCount++;
        healthyCount += sick ? 0 : 1;
        boolean away = sick || (policy.weighsLocalities() && localityWeight == 0);
        if (health != null && sick) {
            pool.note(
                    health.place(),
                    "endpoint " + Wording.quoted(address) + " weighs 0 here: its health_status is "
                            + Wording.brief(health.text()));
        }
        String label = label(place, described, endpoint, address);
        pool.node(place, place.check(() -> {
            Node node = Node.of(address).withWeight(away ? 0 : weighs);
            node = label.equals(address) ? node : node.withAttribute("name", label);
            return policy.weighsLocalities() ? inLocality(node, localityWeight) : node;
        }));
    }

    private Node inLocality(Node node, long weight) {
        return node.withAttribute("locality", Integer.toString(localities))
                .withAttribute("localityWeight", Long.toString(weight));
    }

    /** From what points are made: a key in its metadata, its host name, or its address. */
    private String label(Place place, Mapping described, @Nullable Mapping endpoint, String address) {
        Mapping filters = Fields.mapping(Fields.mapping(described, "metadata"), "filter_metadata");
        Word key = Fields.word(Fields.mapping(filters, "envoy.lb"), "hash_key");
        if (key != null && !key.text().isEmpty()) {
            return key.text();
        }
        Word hostname = Fields.word(endpoint, "hostname");
        if (policy.useHostname()) {
            if (hostname != null && !hostname.text().isEmpty()) {
                return hostname.text();
            }
            if (type.endsWith("_DNS")) {
                return host(address);
            }
            pool.refuse(place, "use_hostname_for_hashing needs a hostname of endpoint " + Wording.quoted(address));
        } else if (type.endsWith("_DNS") && !isIp(address)) {
            pool.refuse(
                    place,
                    "the points of " + Wording.quoted(address)
                            + " are made from the address that its name resolves to: write"
                            + " addresses in place of names");
        } else if (LONG_IPV6.matcher(address).matches()) {
            pool.warn(
                    place,
                    "Envoy hashes an IPv6 address in its shortest form, in lower case: write " + Wording.quoted(address)
                            + " that way");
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

    private static String address(Place place, @Nullable Mapping endpoint) {
        Mapping address = Fields.mapping(endpoint, "address");
        Mapping socket = Fields.mapping(address, "socket_address");
        Word pipe = Fields.word(Fields.mapping(address, "pipe"), "path");
        if (pipe != null) {
            return pipe.text();
        }
        Word host = Fields.word(socket, "address");
        Word port = Fields.word(socket, "port_value");
        if (host == null || port == null) {
            throw place.error(
                    "an endpoint must have an address with socket_address, its address and port_value, or pipe"
                            + " (had none)");
        }
        long number = port.integer("port_value", 0, 65_535);
        return (host.text().contains(":") ? "[" + host.text() + "]" : host.text()) + ":" + number;
    }
}
