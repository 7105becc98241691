package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.hash.HashTag;
import dev.clockwise.topology.internal.document.Value;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Imports the pools of a twemproxy (nutcracker) YAML configuration. */
final class TwemproxyImporter {

    private static final Pattern SIGNATURE =
            Pattern.compile("[ \\t]++(\"?servers\"?:[ \\t]*+([&*]\\S++[ \\t]*+)?(#.*)?|servers: +\\[.*)");
    private static final List<String> DISTRIBUTIONS = List.of("ketama", "modula", "random");

    private static final String PASSWORD_WARNING =
            "redis_auth was ignored, because passwords are not imported: for clockwise up, set each"
                    + " node's address to redis://:PASSWORD@HOST:PORT, and add users to a server document so that"
                    + " clients log in";

    /** Settings that do not affect placement. */
    private static final Set<String> IGNORED_SETTINGS = Set.of(
            "listen",
            "timeout",
            "backlog",
            "client_connections",
            "tcpkeepalive",
            "reuse_port",
            "redis",
            "preconnect",
            "server_connections",
            "server_retry_timeout",
            "server_failure_limit");

    private TwemproxyImporter() {}

    static boolean recognizes(ConfigText source) {
        return source.hasLine(SIGNATURE);
    }

    static List<Pool> read(ConfigText source) {
        Mapping root = source.parseYaml().mapping("a configuration");
        if (root.find("pools") instanceof Mapping forked && containsPools(forked)) {
            List<Pool> pools = importPools(forked);
            pools.forEach(pool -> pool.warn(
                    pool.location(),
                    "a top-level \"pools\" field indicates a fork, such as bitleak/twemproxy: assuming"
                            + " that the fork places keys as twemproxy does"));
            root.fields().forEach((name, field) -> {
                if (!name.equals("pools")) {
                    pools.forEach(pool -> pool.ignore(field.name(), name));
                }
            });
            return pools;
        }
        if (!containsPools(root)) {
            rejectNestedPools("", root);
        }
        return importPools(root);
    }

    private static boolean containsPools(Mapping mapping) {
        return mapping.fields().values().stream()
                .anyMatch(field -> field.value() instanceof Mapping pool && pool.find("servers") != null);
    }

    private static void rejectNestedPools(String path, Mapping mapping) {
        mapping.fields().forEach((name, field) -> {
            if (field.value() instanceof Mapping inner) {
                if (containsPools(inner)) {
                    throw field.name()
                            .error("twemproxy pools must be at the top level (these servers are under "
                                    + Formatting.quoted(path + name)
                                    + "): if this is for twemproxy, import only that part");
                }
                rejectNestedPools(path + name + ".", inner);
            }
        });
    }

    private static List<Pool> importPools(Mapping byName) {
        List<Pool> pools = new ArrayList<>();
        byName.fields().forEach((name, field) -> {
            Mapping settings = field.value().mapping("pool " + Formatting.quoted(name));
            pools.add(importPool(new ConfigToken(name, field.name()), settings));
        });
        return pools;
    }

    private static Pool importPool(ConfigToken name, Mapping settings) {
        Pool pool = new Pool(name.text(), name.location());
        if (settings.find("dyn_listen") != null) {
            pool.markUnsupported(
                    name.location(),
                    "the pool belongs to Dynomite, an unsupported fork of twemproxy that places keys by tokens");
            return pool;
        }
        pool.setDialect("twemproxy-ketama");
        readProtocol(pool, settings);
        settings.fields().forEach((key, setting) -> {
            switch (key) {
                case "servers" -> addServers(pool, setting.value().sequence(key).items());
                case "distribution" -> readDistribution(pool, ConfigToken.of(setting.value(), key));
                case "hash" -> pool.setParameter("hash", ConfigToken.of(setting.value(), key));
                case "hash_tag" -> pool.setParameter("hashTag", validateTag(ConfigToken.of(setting.value(), key)));
                case "auto_eject_hosts" -> readAutoEject(pool, ConfigToken.of(setting.value(), key));
                case "redis_db" -> readDatabase(pool, ConfigToken.of(setting.value(), key));
                case "redis_auth" -> pool.warn(setting.name(), PASSWORD_WARNING);
                default -> reportUnused(pool, new ConfigToken(key, setting.name()));
            }
        });
        if (!pool.hasNodes()) {
            pool.markUnsupported(name.location(), "the pool has no servers");
        }
        return pool;
    }

    /**
     * Marks the pool as memcached unless it has {@code redis: true}, because memcached is twemproxy's default protocol.
     */
    private static void readProtocol(Pool pool, Mapping settings) {
        ConfigToken redis = ConfigFields.scalar(settings, "redis");
        if (redis == null || redis.oneOf("redis", List.of("true", "false")).equals("false")) {
            pool.markAsMemcached();
        } else {
            pool.note(
                    redis.location(),
                    "twemproxy refuses FLUSHALL, FLUSHDB and KEYS, but clockwise up runs them: set"
                            + " \"deny: [FLUSHALL, FLUSHDB, KEYS]\" in a server document");
        }
    }

    /**
     * Puts a nonzero database into the addresses, so that the router rejects them instead of serving an empty database
     * 0.
     */
    private static void readDatabase(Pool pool, ConfigToken value) {
        long database = value.integer("redis_db", 0, Integer.MAX_VALUE);
        if (database != 0) {
            pool.mapAddresses(server -> "redis://" + server + "/" + database);
            pool.warn(
                    value.location(),
                    "\"redis_db: " + database
                            + "\" is kept in the addresses, but clockwise up serves only addresses without a database: set \"databases: "
                            + (database + 1) + "\" and make the clients select database " + database
                            + ", or move the keys to database 0; then remove /" + database + " from each address");
        }
    }

    private static void reportUnused(Pool pool, ConfigToken setting) {
        if (IGNORED_SETTINGS.contains(setting.text())) {
            pool.ignore(setting);
        } else {
            pool.warnUnknown(setting);
        }
    }

    private static void readDistribution(Pool pool, ConfigToken distribution) {
        switch (distribution.oneOf("distribution", DISTRIBUTIONS)) {
            case "ketama" -> pool.setDialect("twemproxy-ketama");
            case "modula" -> pool.setDialect("twemproxy-modula");
            default ->
                pool.markUnsupported(
                        distribution.location(),
                        "\"distribution: random\" picks a random server for each request, so keys have"
                                + " no fixed owner");
        }
    }

    private static ConfigToken validateTag(ConfigToken tag) {
        HashTag unused = tag.location().check(() -> HashTag.parse(tag.text()));
        return tag;
    }

    private static void readAutoEject(Pool pool, ConfigToken value) {
        if (value.oneOf("auto_eject_hosts", List.of("true", "false")).equals("true")) {
            pool.warn(
                    value.location(),
                    "\"auto_eject_hosts: true\" was ignored: while a server is ejected, twemproxy"
                            + " redistributes its keys to the others; for a cache, see docs/reference/configuration.md#reroute");
        } else {
            pool.ignore(value.location(), "auto_eject_hosts");
        }
    }

    /** Adds the servers, stopping as soon as the pool becomes unsupported. */
    private static void addServers(Pool pool, List<Value> servers) {
        for (Value server : servers) {
            addServer(pool, ConfigToken.of(server, "a server"));
            if (pool.isUnsupported()) {
                return;
            }
        }
    }

    /** Parses {@code host:port:weight [name]} or {@code /path:weight [name]} from right to left, as twemproxy does. */
    private static void addServer(Pool pool, ConfigToken server) {
        String text = server.text();
        int space = text.lastIndexOf(' ');
        @Nullable ConfigToken name = space < 0 ? null : server.substring(space + 1);
        String target = space < 0 ? text : text.substring(0, space);
        int weightColon = target.lastIndexOf(':');
        boolean isPath = target.startsWith("/");
        int portColon = isPath || weightColon < 0 ? weightColon : target.lastIndexOf(':', weightColon - 1);
        if (portColon < 1 || (name != null && name.text().isEmpty())) {
            throw server.mismatch("a server", "host:port:weight or /path:weight, optionally followed by a name");
        }
        long weight = server.substring(weightColon + 1, target.length()).integer("weight", 1, Integer.MAX_VALUE);
        if (!isPath) {
            long unused = server.substring(portColon + 1, weightColon).integer("port", 1, 65_535);
        }
        String address = target.substring(0, weightColon);
        pool.addNode(
                server.location(),
                server.location().check(() -> node(name, address, isPath).withWeight(weight)));
    }

    private static Node node(@Nullable ConfigToken name, String address, boolean isPath) {
        if (name != null) {
            return Node.of(name.text())
                    .withAddress(HostAndPort.bracketed(address))
                    .withAttribute("name", name.text());
        }
        int colon = address.lastIndexOf(':');
        if (isPath || address.indexOf(':') == colon) {
            return Node.of(address);
        }
        // An IPv6 address. As with IPv4, twemproxy omits the default memcached port from the name that it hashes.
        boolean hasDefaultPort = address.substring(colon + 1).equals("11211");
        return Node.of(address)
                .withAddress(address.startsWith("[") ? null : HostAndPort.bracketed(address))
                .withAttribute("name", hasDefaultPort ? address.substring(0, colon) : address);
    }
}
