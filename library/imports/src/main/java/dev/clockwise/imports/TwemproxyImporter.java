package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.hash.HashTag;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The YAML of twemproxy (nutcracker): pools by name. */
final class TwemproxyImporter {

    private static final Pattern TYPICAL =
            Pattern.compile("[ \\t]++(\"?servers\"?:[ \\t]*+([&*]\\S++[ \\t]*+)?(#.*)?|servers: +\\[.*)");
    private static final List<String> DISTRIBUTIONS = List.of("ketama", "modula", "random");

    private static final String PASSWORD = "redis_auth was left out, because it is secret: for clockwise up, give each"
            + " node the address redis://:PASSWORD@HOST:PORT, and add users to a server document so that clients log in";

    /** Settings that place no key. */
    private static final Set<String> HARMLESS = Set.of(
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

    static boolean recognizes(Source source) {
        return source.hasLine(TYPICAL);
    }

    static List<Pool> read(Source source) {
        Mapping root = source.yaml().mapping("a configuration");
        if (root.find("pools") instanceof Mapping forked && holdsPools(forked)) {
            List<Pool> pools = pools(forked);
            pools.forEach(pool -> pool.warn(
                    pool.place(),
                    "pools below the field pools are the form of a fork, such as bitleak/twemproxy: its keys are taken"
                            + " to be placed as twemproxy places them"));
            return pools;
        }
        if (!holdsPools(root)) {
            refuseDeeperPools("", root);
        }
        return pools(root);
    }

    private static boolean holdsPools(Mapping mapping) {
        return mapping.fields().values().stream()
                .anyMatch(field -> field.value() instanceof Mapping pool && pool.find("servers") != null);
    }

    private static void refuseDeeperPools(String path, Mapping mapping) {
        mapping.fields().forEach((name, field) -> {
            if (field.value() instanceof Mapping inner) {
                if (holdsPools(inner)) {
                    throw field.name()
                            .error("twemproxy has its pools at the top (the servers here are below "
                                    + Wording.quoted(path + name)
                                    + "): if this is for twemproxy, import only that part");
                }
                refuseDeeperPools(path + name + ".", inner);
            }
        });
    }

    private static List<Pool> pools(Mapping byName) {
        List<Pool> pools = new ArrayList<>();
        byName.fields().forEach((name, field) -> {
            Mapping settings = field.value().mapping("pool " + Wording.quoted(name));
            pools.add(pool(new Word(name, field.name()), settings));
        });
        return pools;
    }

    private static Pool pool(Word name, Mapping settings) {
        Pool pool = new Pool(name.text(), name.place());
        if (settings.find("dyn_listen") != null) {
            pool.refuse(
                    name.place(),
                    "this is Dynomite, a fork of twemproxy that places keys by tokens: no dialect does that");
            return pool;
        }
        pool.dialect("twemproxy-ketama");
        readProtocol(pool, settings);
        settings.fields().forEach((key, setting) -> {
            switch (key) {
                case "servers" -> addServers(pool, setting.value().sequence(key).items());
                case "distribution" -> distribute(pool, Word.of(setting.value(), key));
                case "hash" -> pool.parameter("hash", Word.of(setting.value(), key));
                case "hash_tag" -> pool.parameter("hashTag", tag(Word.of(setting.value(), key)));
                case "auto_eject_hosts" -> eject(pool, Word.of(setting.value(), key));
                case "redis_db" -> readDatabase(pool, Word.of(setting.value(), key));
                case "redis_auth" -> pool.warn(setting.name(), PASSWORD);
                default -> leaveOut(pool, new Word(key, setting.name()));
            }
        });
        if (!pool.hasNodes()) {
            pool.refuse(name.place(), "it has no servers");
        }
        return pool;
    }

    /** twemproxy speaks memcached unless the pool says {@code redis: true}. */
    private static void readProtocol(Pool pool, Mapping settings) {
        Word redis = Fields.word(settings, "redis");
        if (redis == null || redis.oneOf("redis", List.of("true", "false")).equals("false")) {
            pool.markAsMemcached();
        }
    }

    /** The database goes into the addresses. So the router refuses them, and does not serve an empty database 0. */
    private static void readDatabase(Pool pool, Word value) {
        long database = value.integer("redis_db", 0, Integer.MAX_VALUE);
        if (database != 0) {
            pool.spellAddresses(server -> "redis://" + server + "/" + database);
            pool.warn(
                    value.place(),
                    "redis_db: " + database + " is kept in the addresses, but clockwise up serves only database 0:"
                            + " move the keys there, then remove /" + database + " from each address");
        }
    }

    private static void leaveOut(Pool pool, Word setting) {
        if (HARMLESS.contains(setting.text())) {
            pool.ignore(setting);
        } else {
            pool.unknown(setting);
        }
    }

    private static void distribute(Pool pool, Word distribution) {
        switch (distribution.oneOf("distribution", DISTRIBUTIONS)) {
            case "ketama" -> pool.dialect("twemproxy-ketama");
            case "modula" -> pool.dialect("twemproxy-modula");
            default ->
                pool.refuse(
                        distribution.place(),
                        "distribution: random draws a server for each request, so no key has one");
        }
    }

    private static Word tag(Word tag) {
        HashTag unused = tag.place().check(() -> HashTag.parse(tag.text()));
        return tag;
    }

    private static void eject(Pool pool, Word value) {
        if (value.oneOf("auto_eject_hosts", List.of("true", "false")).equals("true")) {
            pool.warn(
                    value.place(),
                    "auto_eject_hosts: true was left out: while a server is ejected, twemproxy places its keys over the"
                            + " others; for a cache, see policy: reroute in docs/server-document.md");
        } else {
            pool.ignore(value.place(), "auto_eject_hosts");
        }
    }

    /** Adds servers until one leaves the pool without topology. */
    private static void addServers(Pool pool, List<Value> servers) {
        for (Value server : servers) {
            addServer(pool, Word.of(server, "a server"));
            if (pool.isRefused()) {
                return;
            }
        }
    }

    /** {@code host:port:weight [name]} or {@code /path:weight [name]}, cut from the end as twemproxy cuts it. */
    private static void addServer(Pool pool, Word server) {
        String text = server.text();
        int space = text.lastIndexOf(' ');
        @Nullable Word name = space < 0 ? null : server.from(space + 1);
        String target = space < 0 ? text : text.substring(0, space);
        int beforeWeight = target.lastIndexOf(':');
        boolean path = target.startsWith("/");
        int beforePort = path || beforeWeight < 0 ? beforeWeight : target.lastIndexOf(':', beforeWeight - 1);
        if (beforePort < 1 || (name != null && name.text().isEmpty())) {
            throw server.isNot("a server", "host:port:weight, or /path:weight, and a name where wanted");
        }
        long weight = server.part(beforeWeight + 1, target.length()).integer("weight", 1, Integer.MAX_VALUE);
        if (!path) {
            long unused = server.part(beforePort + 1, beforeWeight).integer("port", 1, 65_535);
        }
        String address = target.substring(0, beforeWeight);
        pool.node(
                server.place(),
                server.place().check(() -> node(name, address, path).withWeight(weight)));
    }

    private static Node node(@Nullable Word name, String address, boolean path) {
        if (name != null) {
            return Node.of(name.text())
                    .withAddress(HostAndPort.bracketed(address))
                    .withAttribute("name", name.text());
        }
        int colon = address.lastIndexOf(':');
        if (path || address.indexOf(':') == colon) {
            return Node.of(address);
        }
        // An IPv6 address, of which twemproxy leaves out memcached's port all the same.
        boolean memcached = address.substring(colon + 1).equals("11211");
        return Node.of(address)
                .withAddress(address.startsWith("[") ? null : HostAndPort.bracketed(address))
                .withAttribute("name", memcached ? address.substring(0, colon) : address);
    }
}
