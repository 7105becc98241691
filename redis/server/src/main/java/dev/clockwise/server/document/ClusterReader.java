package dev.clockwise.server.document;

import dev.clockwise.Topology;
import dev.clockwise.router.command.session.Users;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.hot.NearCacheOptions;
import dev.clockwise.router.route.MultiKeyRule;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.front.PasswordHash;
import dev.clockwise.server.front.Subnet;
import dev.clockwise.server.front.User;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads a cluster of a server document. Stateless. */
final class ClusterReader {

    static final List<String> FIELDS = List.of(
            "name",
            "kind",
            "listen",
            "topology",
            "policy",
            "reroute",
            "replication",
            "hotKeys",
            "nearCache",
            "checks",
            "timeouts",
            "together",
            "transactions",
            "subscribers",
            "limits",
            "users",
            "slowlogUsers",
            "allow",
            "tls",
            "insecure",
            "nodes");
    static final List<String> LIMITS_FIELDS =
            List.of("clients", "request", "output", "unread", "rate", "idle", "handshake", "frame");
    static final List<String> REPLICATION_FIELDS =
            List.of("acknowledge", "minInSync", "reads", "largestKey", "lostKeys");

    private static final String LISTEN = "127.0.0.1:7379";
    private static final Duration SHORT = Duration.ofMillis(10);
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofHours(24);

    private ClusterReader() {}

    static Cluster read(Section cluster) {
        requireRedis(cluster);
        FailurePolicy policy = policy(cluster);
        Section nodesTls = nodesTls(cluster);
        List<User> users = users(cluster);
        Cluster read = new Cluster(
                name(cluster),
                cluster.address("listen", LISTEN),
                Stores.isFile(cluster.text("topology"))
                        ? cluster.file("topology").toString()
                        : cluster.text("topology"),
                policy,
                cluster.section("reroute", List.of("ttl"))
                        .time("ttl", Duration.ofSeconds(30), Duration.ofSeconds(1), LONG),
                replication(cluster, policy),
                hotKeys(cluster),
                checks(cluster.section("checks", List.of("period", "good", "bad"))),
                timeouts(cluster.section("timeouts", List.of("connect", "reply"))),
                cluster.choice("together", MultiKeyRule.SAME_TAG),
                isChosen(cluster, "transactions", "one-node", "split"),
                isChosen(cluster, "subscribers", "shared", "exact"),
                limits(cluster.section("limits", LIMITS_FIELDS)),
                users,
                slowlogUsers(cluster, users),
                cluster.list("allow", ClusterReader::subnet),
                cluster.pem("tls"),
                cluster.truth("insecure"),
                nodesTls.has("ca") ? nodesTls.file("ca") : null,
                nodesTls.has("certificate") || nodesTls.has("key")
                        ? new Pem(nodesTls.file("certificate"), nodesTls.file("key"))
                        : null);
        requireSecure(cluster, read);
        return read;
    }

    private static String name(Section cluster) {
        String name = cluster.text("name");
        if (!name.matches("[A-Za-z0-9_.-]{1,64}")) {
            throw cluster.error(
                    "name",
                    "name of a cluster must have from 1 to 64 letters, digits, and - _ . (was " + name
                            + "): rename it");
        }
        return name;
    }

    private static void requireRedis(Section cluster) {
        if (cluster.isWord("kind", "memcached")) {
            throw cluster.error("kind", "kind memcached is not served yet: serve redis, or remove the cluster");
        }
        Value kind = cluster.fields().find("kind");
        if (kind != null) {
            String unused = kind.word("kind of a cluster", List.of("redis"));
        }
    }

    private static FailurePolicy policy(Section cluster) {
        if (cluster.isWord("policy", "miss")) {
            throw cluster.error(
                    "policy",
                    "policy miss is for memcached, whose readers take a miss for granted: choose"
                            + " fail-fast or reroute");
        }
        FailurePolicy policy = cluster.choice("policy", FailurePolicy.FAIL_FAST);
        if (cluster.has("reroute") && policy != FailurePolicy.REROUTE) {
            throw cluster.error(
                    "reroute",
                    "reroute belongs to policy reroute (was " + policy.word() + "): remove it, or choose that policy");
        }
        return policy;
    }

    private static ReplicationOptions replication(Section cluster, FailurePolicy policy) {
        if (cluster.has("replication") && policy == FailurePolicy.REROUTE) {
            throw cluster.error(
                    "replication",
                    "replication does not go with policy reroute, because replicas serve for a node that is down:"
                            + " remove one of them");
        }
        Section section = cluster.section("replication", REPLICATION_FIELDS);
        ReplicationOptions standard = ReplicationOptions.DEFAULT;
        return new ReplicationOptions(
                section.choice("acknowledge", standard.acknowledge()),
                section.count("minInSync", standard.minInSync(), Topology.MAX_REPLICAS),
                section.choice("reads", standard.reads()),
                (int) section.size("largestKey", standard.largestKey(), 1 << 10, 512L << 20),
                section.choice("lostKeys", standard.lostKeys()));
    }

    private static HotKeyOptions hotKeys(Section cluster) {
        Section section = cluster.section("hotKeys", List.of("detect", "names"));
        boolean detect = !section.has("detect") || section.truth("detect");
        boolean cached = cluster.has("nearCache") && !cluster.isWord("nearCache", "off");
        if (cached && !detect) {
            throw cluster.error(
                    "nearCache", "nearCache needs the detection of hot keys (was detect: false): remove one of them");
        }
        return new HotKeyOptions(
                detect, section.choice("names", HotKeyOptions.DEFAULT.names()), cached ? nearCache(cluster) : null);
    }

    private static NearCacheOptions nearCache(Section cluster) {
        if (!(cluster.fields().find("nearCache") instanceof Mapping)) {
            throw cluster.error(
                    "nearCache", "nearCache of a cluster must be a mapping: write {} to turn it on, or leave it out");
        }
        Section section = cluster.section("nearCache", List.of("lease", "memory"));
        NearCacheOptions standard = NearCacheOptions.DEFAULT;
        return new NearCacheOptions(
                section.time("lease", standard.lease(), NearCacheOptions.SHORTEST_LEASE, Duration.ofSeconds(10)),
                section.size("memory", standard.bytes(), 64 << 10, 1L << 30));
    }

    private static Checks checks(Section checks) {
        return new Checks(
                checks.timeOr("off", "period", Duration.ofSeconds(1), Checks.SHORTEST, LONG),
                checks.count("bad", 3, 100),
                checks.count("good", 3, 100));
    }

    private static Timeouts timeouts(Section timeouts) {
        return new Timeouts(
                timeouts.time("connect", Duration.ofSeconds(1), SHORT, LONG),
                timeouts.time("reply", Duration.ofSeconds(5), SHORT, LONG));
    }

    /** Whether a field of two words has the one that is not its default. */
    private static boolean isChosen(Section cluster, String name, String standard, String other) {
        Value value = cluster.fields().find(name);
        return value != null
                && value.word(cluster.what(name), List.of(standard, other)).equals(other);
    }

    private static ClientLimits limits(Section limits) {
        ClientLimits standard = ClientLimits.DEFAULT;
        return new ClientLimits(
                limits.count("clients", standard.clients(), 1_000_000),
                request(limits, standard.requestBytes()),
                limits.size("output", standard.outputBytes(), 64 << 10, 1L << 40),
                limits.time("unread", standard.unread(), SHORT, LONG),
                limits.countOrNone("rate", 100_000_000),
                limits.timeOr("none", "idle", standard.idle(), SHORT, DAY),
                limits.time("handshake", standard.handshake(), SHORT, LONG),
                limits.time("frame", standard.frame(), SHORT, LONG));
    }

    private static int request(Section limits, int standard) {
        int bytes = (int) limits.size("request", standard, 1 << 10, 512L << 20);
        if (bytes > ClientLimits.MOST_REQUEST_BYTES) {
            throw limits.error(
                    "request",
                    "request of limits of a cluster must be at most an eighth of the memory that java has, here "
                            + Quantities.bytes(ClientLimits.MOST_REQUEST_BYTES) + " (was " + Quantities.bytes(bytes)
                            + "): lower it, or start java with a larger -Xmx");
        }
        return bytes;
    }

    private static List<User> users(Section cluster) {
        Map<String, Integer> lines = new HashMap<>();
        return cluster.list("users", value -> user(cluster, Section.mapping(value, "a user"), lines));
    }

    private static List<String> slowlogUsers(Section cluster, List<User> users) {
        List<String> names = users.isEmpty()
                ? List.of(Users.DEFAULT_USER)
                : users.stream().map(User::name).toList();
        return cluster.list("slowlogUsers", value -> value.word("a user of slowlogUsers", names));
    }

    private static User user(Section cluster, Mapping fields, Map<String, Integer> lines) {
        Section user = Section.of(fields, "a user", cluster.directory(), List.of("name", "password"));
        String name = user.text("name");
        if (name.isEmpty() || name.length() > 128 || name.chars().anyMatch(c -> c <= ' ' || c == 127)) {
            throw user.error(
                    "name", "name of a user must have from 1 to 128 characters without blanks: rename the user");
        }
        Integer line = lines.putIfAbsent(name, fields.placeOf("name").line());
        if (line != null) {
            throw user.error(
                    "name",
                    "names of users must be distinct (" + name + " is on line " + line
                            + " already): rename or remove one");
        }
        String hash = fields.require("a user", "password").secret("password of user " + name);
        return new User(name, fields.placeOf("password").check(() -> PasswordHash.parse(hash), ""));
    }

    private static Subnet subnet(Value value) {
        String text = value.text("a network of allow");
        return value.place().check(() -> Subnet.parse(text), "");
    }

    private static Section nodesTls(Section cluster) {
        Section nodes = cluster.section("nodes", List.of("tls"));
        Section tls = nodes.section("tls", List.of("ca", "certificate", "key"));
        if (nodes.has("tls") && !tls.has("certificate") && !tls.has("key")) {
            Path unused = tls.file("ca");
        }
        return tls;
    }

    private static void requireSecure(Section section, Cluster cluster) {
        InetSocketAddress listen = cluster.listen();
        if (cluster.isExposed() && !cluster.insecure()) {
            String missing = cluster.tls() != null ? "users" : cluster.users().isEmpty() ? "tls and users" : "tls";
            throw section.error(
                    "listen",
                    "listen beyond this machine requires tls and users (was "
                            + ServerReader.shown(listen) + " without " + missing + "): add " + missing
                            + ", or insecure: true where nobody else can reach it");
        }
    }
}
