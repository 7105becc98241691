package dev.clockwise.server.document;

import dev.clockwise.Topology;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.front.PasswordHash;
import dev.clockwise.server.front.Subnet;
import dev.clockwise.server.front.User;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.document.Spelling;
import dev.clockwise.topology.internal.document.Value;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Sizes;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTable;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses and validates one entry under {@code clusters} in a server document (the router's configuration file). */
final class ClusterSettingsReader {

    static final List<String> FIELDS = List.of(
            "name",
            "kind",
            "listen",
            "topology",
            "policy",
            "reroute",
            "replication",
            "readPolicy",
            "hotKeys",
            "nearCache",
            "checks",
            "timeouts",
            "together",
            "scriptGuard",
            "transactions",
            "subscribers",
            "mget",
            "deny",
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
            List.of("acknowledge", "minInSync", "reads", "largestKey", "lostKeys", "staleReads");

    private static final String DEFAULT_LISTEN_ADDRESS = "127.0.0.1:7379";
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MAX_DURATION = Duration.ofHours(1);
    private static final Duration MAX_IDLE_TIMEOUT = Duration.ofHours(24);

    private ClusterSettingsReader() {}

    static ClusterSettings read(Section cluster) {
        requireRedis(cluster);
        FailurePolicy policy = readFailurePolicy(cluster);
        List<User> users = readUsers(cluster);
        ReplicationOptions replication = readReplication(cluster, policy);
        ClusterSettings settings = new ClusterSettings(
                readName(cluster),
                cluster.address("listen", DEFAULT_LISTEN_ADDRESS),
                Stores.isFile(cluster.text("topology"))
                        ? cluster.file("topology").toString()
                        : cluster.text("topology"),
                policy,
                cluster.subsection("reroute", List.of("ttl"))
                        .duration("ttl", Duration.ofSeconds(30), Duration.ofSeconds(1), MAX_DURATION),
                replication,
                readReadPolicy(cluster, policy, replication),
                readHotKeys(cluster),
                readHealthChecks(cluster.subsection("checks", List.of("period", "good", "bad"))),
                readTimeouts(cluster.subsection("timeouts", List.of("connect", "reply"))),
                cluster.enumValue("together", MultiKeyRule.SAME_TAG),
                cluster.enumValue("scriptGuard", GuardMode.ENFORCE),
                isSetToAlternative(cluster, "transactions", "one-node", "split"),
                !isSetToAlternative(cluster, "subscribers", "exact", "shared"),
                isSetToAlternative(cluster, "mget", "all-or-error", "partial"),
                Set.copyOf(cluster.list("deny", ClusterSettingsReader::readDeniedCommand)),
                readLimits(cluster.subsection("limits", LIMITS_FIELDS)),
                users,
                readSlowlogUsers(cluster, users),
                cluster.list("allow", ClusterSettingsReader::readSubnet),
                cluster.pemFiles("tls"),
                cluster.flag("insecure"),
                NodeSettings.read(cluster));
        requireSecure(cluster, settings);
        return settings;
    }

    private static String readName(Section cluster) {
        String name = cluster.text("name");
        if (!name.matches("[A-Za-z0-9_.-]{1,64}")) {
            throw cluster.error(
                    "name",
                    "name of a cluster must be 1 to 64 characters long and contain only letters, digits,"
                            + " '-', '_' and '.' (was " + name + ")");
        }
        return name;
    }

    private static void requireRedis(Section cluster) {
        if (cluster.hasValue("kind", "memcached")) {
            throw cluster.error(
                    "kind", "\"kind: memcached\" is not supported: use \"kind: redis\", or remove the entry");
        }
        Value kind = cluster.fields().find("kind");
        if (kind != null) {
            String unused = kind.word("kind of a cluster", List.of("redis"));
        }
    }

    private static FailurePolicy readFailurePolicy(Section cluster) {
        if (cluster.hasValue("policy", "miss")) {
            throw cluster.error("policy", "\"policy: miss\" is not supported for Redis: use fail-fast or reroute");
        }
        FailurePolicy policy = cluster.enumValue("policy", FailurePolicy.FAIL_FAST);
        if (cluster.has("reroute") && policy != FailurePolicy.REROUTE) {
            throw cluster.error(
                    "reroute",
                    "the \"reroute\" section requires \"policy: reroute\", but the policy is " + policy.word()
                            + ": remove the section, or change the policy");
        }
        return policy;
    }

    private static ReplicationOptions readReplication(Section cluster, FailurePolicy policy) {
        if (cluster.has("replication") && policy == FailurePolicy.REROUTE) {
            throw cluster.error(
                    "replication",
                    "\"replication\" cannot be combined with \"policy: reroute\", because replicas"
                            + " already take over from a failed node: remove one of the two settings");
        }
        Section section = cluster.subsection("replication", REPLICATION_FIELDS);
        ReplicationOptions defaults = ReplicationOptions.DEFAULT;
        return new ReplicationOptions(
                section.enumValue("acknowledge", defaults.acknowledge()),
                section.positiveInt("minInSync", defaults.minInSync(), Topology.MAX_REPLICAS),
                section.enumValue("reads", defaults.reads()),
                (int) section.sizeInBytes("largestKey", defaults.largestKey(), 1 << 10, 512L << 20),
                section.enumValue("lostKeys", defaults.lostKeys()),
                section.has("staleReads")
                        ? section.enumValue("staleReads", ReplicationOptions.StaleReads.REFUSE)
                        : null);
    }

    private static ReadPolicy readReadPolicy(
            Section cluster, FailurePolicy failurePolicy, ReplicationOptions replication) {
        Section section = cluster.subsection("readPolicy", List.of("from", "zone", "serverZones", "confirmMisses"));
        ReadPolicy.From from = section.enumValue("from", ReadPolicy.From.PRIMARY);
        String defaultZone = from == ReadPolicy.From.ZONE ? System.getenv(ClusterSettings.ZONE_VARIABLE) : null;
        String zone = section.has("zone") ? section.text("zone") : defaultZone;
        Map<String, String> serverZones = section.textMap("serverZones");
        boolean confirmMisses = !section.has("confirmMisses") || section.flag("confirmMisses");
        return section.fields()
                .place()
                .check(
                        () -> {
                            ReadPolicy policy = new ReadPolicy(from, zone, serverZones, confirmMisses);
                            policy.requireCompatible(failurePolicy, replication);
                            return policy;
                        },
                        "");
    }

    private static HotKeyOptions readHotKeys(Section cluster) {
        Section section = cluster.subsection("hotKeys", List.of("detect", "names"));
        boolean detect = !section.has("detect") || section.flag("detect");
        boolean nearCacheEnabled = cluster.has("nearCache") && !cluster.hasValue("nearCache", "off");
        if (nearCacheEnabled && !detect) {
            throw cluster.error(
                    "nearCache",
                    "nearCache requires hot key detection, but hotKeys.detect is false: remove one of"
                            + " the two settings");
        }
        return new HotKeyOptions(
                detect,
                section.enumValue("names", HotKeyOptions.DEFAULT.names()),
                nearCacheEnabled ? readNearCache(cluster) : null);
    }

    private static NearCacheOptions readNearCache(Section cluster) {
        if (!(cluster.fields().find("nearCache") instanceof Mapping)) {
            throw cluster.error(
                    "nearCache", "nearCache of a cluster must be a mapping: write {} to enable it, or omit it");
        }
        Section section = cluster.subsection("nearCache", List.of("lease", "memory"));
        NearCacheOptions defaults = NearCacheOptions.DEFAULT;
        return new NearCacheOptions(
                section.duration("lease", defaults.lease(), NearCacheOptions.MIN_LEASE, Duration.ofSeconds(10)),
                section.sizeInBytes("memory", defaults.bytes(), 64 << 10, 1L << 30));
    }

    private static Checks readHealthChecks(Section checks) {
        return new Checks(
                checks.durationOrNull("off", "period", Duration.ofSeconds(1), Checks.SHORTEST, MAX_DURATION),
                checks.positiveInt("bad", 3, 100),
                checks.positiveInt("good", 3, 100));
    }

    private static Timeouts readTimeouts(Section timeouts) {
        return new Timeouts(
                timeouts.duration("connect", Duration.ofSeconds(1), MIN_TIMEOUT, MAX_DURATION),
                timeouts.duration("reply", Duration.ofSeconds(5), MIN_TIMEOUT, MAX_DURATION));
    }

    /** Returns whether a field with two allowed values is set to the non-default one. */
    private static boolean isSetToAlternative(Section cluster, String name, String defaultValue, String alternative) {
        Value value = cluster.fields().find(name);
        return value != null
                && value.word(cluster.label(name), List.of(defaultValue, alternative))
                        .equals(alternative);
    }

    private static ClientLimits readLimits(Section limits) {
        ClientLimits defaults = ClientLimits.DEFAULT;
        return new ClientLimits(
                limits.positiveInt("clients", defaults.maxClients(), 1_000_000),
                readRequestLimit(limits, defaults.requestBytes()),
                limits.sizeInBytes("output", defaults.outputBytes(), 64 << 10, 1L << 40),
                limits.duration("unread", defaults.unreadTimeout(), MIN_TIMEOUT, MAX_DURATION),
                limits.positiveIntOrNone("rate", 100_000_000),
                limits.durationOrNull("none", "idle", defaults.idleTimeout(), MIN_TIMEOUT, MAX_IDLE_TIMEOUT),
                limits.duration("handshake", defaults.handshakeTimeout(), MIN_TIMEOUT, MAX_DURATION),
                limits.duration("frame", defaults.requestTimeout(), MIN_TIMEOUT, MAX_DURATION));
    }

    private static int readRequestLimit(Section limits, int defaultBytes) {
        int bytes = (int) limits.sizeInBytes("request", defaultBytes, 1 << 10, 512L << 20);
        if (bytes > ClientLimits.MAX_REQUEST_BYTES) {
            throw limits.error(
                    "request",
                    "limits.request must be at most " + Sizes.format(ClientLimits.MAX_REQUEST_BYTES)
                            + ", one eighth of the JVM's memory (was " + Sizes.format(bytes)
                            + "): lower the limit, or raise -Xmx");
        }
        return bytes;
    }

    private static List<User> readUsers(Section cluster) {
        Map<String, Integer> lineByUserName = new HashMap<>();
        return cluster.list(
                "users", value -> readUser(cluster, Section.requireMapping(value, "a user"), lineByUserName));
    }

    private static List<String> readSlowlogUsers(Section cluster, List<User> users) {
        List<String> names = users.isEmpty()
                ? List.of(Authenticator.DEFAULT_USER)
                : users.stream().map(User::name).toList();
        return cluster.list("slowlogUsers", value -> value.word("an entry of slowlogUsers", names));
    }

    private static User readUser(Section cluster, Mapping fields, Map<String, Integer> lineByUserName) {
        Section user = Section.of(fields, "a user", cluster.directory(), List.of("name", "password"));
        String name = user.text("name");
        if (name.isEmpty() || name.length() > 128 || name.chars().anyMatch(c -> c <= ' ' || c == 127)) {
            throw user.error("name", "name of a user must have 1 to 128 characters and no whitespace");
        }
        Integer line = lineByUserName.putIfAbsent(name, fields.placeOf("name").line());
        if (line != null) {
            throw user.error(
                    "name",
                    "duplicate user name " + name + " (first defined on line " + line + "): rename or remove one");
        }
        List<String> hashes = user.secrets("password", "password of user " + name);
        return new User(
                name,
                fields.placeOf("password")
                        .check(() -> hashes.stream().map(PasswordHash::parse).toList(), ""));
    }

    /** Accepts only built-in commands, because a misspelled name would silently deny nothing. */
    private static String readDeniedCommand(Value value) {
        String label = "an entry of the \"deny\" list";
        String text = value.text(label);
        String name = text.strip().toLowerCase(Locale.ROOT).replaceAll(" +", "|");
        List<String> known =
                CommandTable.redis7().specs().stream().map(CommandSpec::name).toList();
        if (!known.contains(name)) {
            String nearest = Spelling.nearest(name, known);
            throw value.place()
                    .error(label + " must be one Redis 7 command or subcommand (was " + Formatting.quoted(text) + "): "
                            + (nearest == null
                                    ? "correct it"
                                    : "write "
                                            + nearest.toUpperCase(Locale.ROOT).replace('|', ' '))
                            + ", or use the servers' ACL for newer and module commands");
        }
        if (name.matches("auth|hello|quit|reset|multi|exec|discard")) {
            throw value.place()
                    .error(Formatting.quoted(text)
                            + " cannot be denied, because it starts or ends a session or a transaction: remove it");
        }
        return name;
    }

    private static Subnet readSubnet(Value value) {
        String text = value.text("an entry of the \"allow\" list");
        return value.place().check(() -> Subnet.parse(text), "");
    }

    private static void requireSecure(Section section, ClusterSettings cluster) {
        InetSocketAddress listen = cluster.listenAddress();
        if (cluster.isExposed() && !cluster.insecure()) {
            String missing = cluster.tls() != null ? "users" : cluster.users().isEmpty() ? "tls and users" : "tls";
            throw section.error(
                    "listen",
                    "the non-loopback listen address " + ServerDocumentReader.formatAddress(listen)
                            + " is not secured (missing: " + missing + "): configure " + missing
                            + ", or set \"insecure: true\" on a trusted network");
        }
    }
}
