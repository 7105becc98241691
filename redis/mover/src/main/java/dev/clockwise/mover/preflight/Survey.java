package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.Routers;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What one server says before a move.
 *
 * @param info its reply to {@code INFO}
 * @param saves whether it writes its keys to disk; null if it does not report
 * @param dumpFormat the version of its {@code DUMP} format; 0 if it is unknown, or the keys have no replicas
 * @param rights the commands of a move that it refuses
 * @param strangers the addresses of clients that use keys and are no routers
 */
record Survey(
        Node node,
        InfoReply info,
        @Nullable Boolean saves,
        int dumpFormat,
        Rights rights,
        List<Routers.Seen> routers,
        List<String> strangers,
        KeySample keys) {

    private static final Pattern OURS = Pattern.compile(".*/[0-9a-f]{8}(,.*)?");

    /** The last commands of monitors, Sentinels and subscribers, as {@code CLIENT LIST} shows them. */
    private static final Pattern NO_KEYS = Pattern.compile("NULL|auth|hello|ping|info|config|client|command|slowlog"
            + "|latency|memory|dbsize|scan|time|role|acl|debug|monitor|publish|[a-z]*subscribe");

    static Survey of(BlockingNodeClient visit, Revision present, MovingKeys moving, Sides sides, boolean allKeys) {
        boolean takes =
                sides.targets().stream().map(MovingKeys::server).anyMatch(MovingKeys.server(visit.node())::equals);
        InfoReply info = visit.await("INFO", visit.line().info("default"));
        Rights rights = Rights.of(visit, takes, moving.isReplicated());
        KeySample keys = new KeySample(visit, moving, sides, info.number("db0"));
        List<ClientEntry> clients = List.of();
        if (rights.missing().isEmpty() && info.number("cluster_enabled") == 0) {
            clients = visit.clients();
            keys.take(info.number("used_memory_dataset"), allKeys);
        }
        return new Survey(
                visit.node(),
                info,
                saves(visit, info),
                moving.isReplicated() ? dumpFormat(visit) : 0,
                rights,
                List.copyOf(Routers.in(clients, visit.node(), present).values()),
                strangers(clients),
                keys);
    }

    private static @Nullable Boolean saves(BlockingNodeClient visit, InfoReply info) {
        try {
            return info.number("aof_enabled") == 1
                    || visit.ask("CONFIG", "GET", "save").toString().matches(".*[0-9].*");
        } catch (MoveException managedServer) {
            return null;
        }
    }

    /** This payload needs no key. It ends with two bytes of version and eight of checksum. */
    private static int dumpFormat(BlockingNodeClient visit) {
        try {
            byte[] bytes = visit.ask("FUNCTION", "DUMP") instanceof Value.Text payload ? payload.bytes() : new byte[0];
            int at = bytes.length - 10;
            return at < 0 ? 0 : Byte.toUnsignedInt(bytes[at]) | (Byte.toUnsignedInt(bytes[at + 1]) << 8);
        } catch (MoveException oldOrManagedServer) {
            return 0;
        }
    }

    private static List<String> strangers(List<ClientEntry> clients) {
        return clients.stream()
                .filter(client -> !client.command().isEmpty())
                .filter(client -> !OURS.matcher(client.name().toString()).matches())
                .filter(client -> !client.hasFlag('S') && !client.hasFlag('M')) // replication
                .filter(client -> !NO_KEYS.matcher(client.command()).matches())
                .map(client -> client.address() + " (" + client.command() + ")")
                .toList();
    }

    /** The first number in a field; 0 if there is none. */
    long number(String field) {
        return info.number(field);
    }

    String text(String field) {
        return info.text(field);
    }

    /** Whether it writes its keys to disk, or does not report. */
    boolean maySave() {
        return saves == null || saves;
    }

    boolean evicts() {
        return number("maxmemory") > 0 && !text("maxmemory_policy").equals("noeviction");
    }

    /** Whether it may evict any key, also one that never expires. */
    boolean isCache() {
        return evicts() && text("maxmemory_policy").startsWith("allkeys-");
    }

    String version() {
        return info.product();
    }

    /** Whether it surely reads the other's {@code DUMP}. Valkey calls itself Redis 7.2, and has its own format from 9 on. */
    boolean reads(Survey other) {
        long valkey = other.number("valkey_version");
        return release() >= other.release() && (valkey < 9 || number("valkey_version") >= valkey);
    }

    /** 602 for Redis 6.2. */
    int release() {
        Matcher version = Pattern.compile("([0-9]{1,3})\\.([0-9]{1,3})").matcher(text("redis_version"));
        return version.find() ? 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) : 0;
    }

    @Override
    public String toString() {
        return name(node);
    }

    static String name(Node node) {
        return "node " + node.quotedId() + " at " + Nodes.place(node);
    }
}
