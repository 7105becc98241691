package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.inspect.RouterDetails;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.ClientName;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of one server before a move.
 *
 * @param info the reply to {@code INFO}
 * @param dumpFormat the {@code DUMP} format version; 0 if unknown or if keys are not replicated
 * @param permissions the result of checking which required commands the server allows
 * @param directClients the addresses of clients that access keys without a router
 * @param aofReplay the finding of {@link AofReplayCheck}, if the server is a target
 */
record ServerFacts(
        Node node,
        boolean inTargetCluster,
        InfoReply info,
        ClientSettings settings,
        int dumpFormat,
        MovePermissions permissions,
        List<ConnectedRouters.RouterEntry> routers,
        List<RouterDetails> routerDetails,
        List<String> directClients,
        KeySample keys,
        List<PreflightFinding> moduleFindings,
        Optional<PreflightFinding> aofReplay) {

    /** The commands that {@code CLIENT LIST} shows for monitoring tools, Sentinels and subscribers. */
    private static final Pattern KEYLESS_COMMANDS =
            Pattern.compile("NULL|auth|hello|ping|info|config|client|command|slowlog"
                    + "|cluster|latency|memory|dbsize|scan|time|role|acl|debug|monitor|publish|[a-z]*subscribe");

    /** Surveys a server. Connections to its other databases stay open until {@code clientFactory} is closed. */
    static ServerFacts of(
            NodeClientFactory clientFactory,
            BlockingNodeClient connection,
            Revision current,
            MovingKeys moving,
            Participants participants,
            boolean allKeys) {
        boolean isTarget = participants.targets().stream()
                .map(MovingKeys::server)
                .anyMatch(MovingKeys.server(connection.node())::equals);
        Node node = connection.node();
        // These replies arrive in the same round trip as INFO.
        CompletableFuture<List<Value>> config = connection.async().pipeline(ClientSettings.COMMANDS);
        CompletableFuture<List<ClientEntry>> clientList = connection.async().clients();
        int databaseCount = moving.after().topology().databases();
        InfoReply info = DatabaseChecks.readInfo(connection, "default", current, databaseCount);
        ClientSettings settings = ClientSettings.parse(node.id(), name(node), connection.await("CONFIG", config));
        MovePermissions permissions = MovePermissions.of(connection, isTarget, moving.isReplicated(), databaseCount);
        List<DatabaseSample> samples = new ArrayList<>();
        Set<PreflightFinding> moduleFindings = new LinkedHashSet<>();
        info.databasesInUse(permissions.forbidden().isEmpty() ? databaseCount : 1)
                .forEach((database, keyCount) -> {
                    BlockingNodeClient client = database == 0
                            ? connection
                            : new BlockingNodeClient(clientFactory, node, database, Long.MAX_VALUE);
                    samples.add(new DatabaseSample(client, moving, participants, keyCount));
                    moduleFindings.addAll(ModuleChecks.check(
                            settings,
                            commands -> client.await("SCAN", client.async().pipeline(commands))));
                });
        KeySample keys = new KeySample(samples);
        List<ClientEntry> clients = List.of();
        if (permissions.forbidden().isEmpty()
                && (info.number("cluster_enabled") == 0 || connection.async().isClusterMember())) {
            clients = connection.await("CLIENT", clientList);
            keys.scan(info.number("used_memory_dataset"), allKeys);
        }
        return new ServerFacts(
                connection.node(),
                connection.async().isClusterMember(),
                info,
                settings,
                moving.isReplicated() ? dumpFormat(connection) : 0,
                permissions,
                List.copyOf(ConnectedRouters.parse(clients, connection.node(), current)
                        .values()),
                RouterDetails.parseAll(clients),
                directClients(clients),
                keys,
                List.copyOf(moduleFindings),
                isTarget
                        ? AofReplayCheck.check(
                                node.id(), name(node), info, line -> connection.call((Object[]) line.split(" ", -1)))
                        : Optional.empty());
    }

    /** Returns whether the server is a standalone one that allows all commands of a move. */
    boolean isUsableStandalone() {
        return permissions.forbidden().isEmpty()
                && permissions.unsupported().isEmpty()
                && number("cluster_enabled") == 0;
    }

    /** Returns whether persistence is enabled, or null if that is unknown. */
    @Nullable
    Boolean persistenceEnabled() {
        String save = settings.values().get("save");
        if (number("aof_enabled") == 1) {
            return true;
        }
        return save == null ? null : !save.isBlank();
    }

    /** Returns a finding whose text is this server's name, followed by the problem. */
    PreflightFinding finding(PreflightFinding.Level level, String name, String problem) {
        return PreflightFinding.ofNode(level, name, node.id(), toString(), problem);
    }

    /**
     * Reads the format version from FUNCTION DUMP, which needs no key. The payload ends with a 2-byte version and an
     * 8-byte checksum.
     */
    private static int dumpFormat(BlockingNodeClient connection) {
        try {
            byte[] bytes =
                    connection.call("FUNCTION", "DUMP") instanceof Value.Text payload ? payload.bytes() : new byte[0];
            int offset = bytes.length - 10;
            return offset < 0 ? 0 : Byte.toUnsignedInt(bytes[offset]) | (Byte.toUnsignedInt(bytes[offset + 1]) << 8);
        } catch (MoveException oldOrManagedServer) {
            return 0;
        }
    }

    private static List<String> directClients(List<ClientEntry> clients) {
        return clients.stream()
                .filter(client -> !client.command().isEmpty())
                .filter(client -> !ClientName.isClockwise(client.name().toString()))
                .filter(client -> !client.hasFlag('S') && !client.hasFlag('M')) // excludes replication links
                .filter(client -> !KEYLESS_COMMANDS.matcher(client.command()).matches())
                .map(client -> client.address() + " (" + client.command() + ")")
                .toList();
    }

    /** Returns the first number in an INFO field, or 0. */
    long number(String field) {
        return info.number(field);
    }

    String text(String field) {
        return info.text(field);
    }

    /** Returns true unless persistence is known to be disabled. */
    boolean mayUsePersistence() {
        return !Objects.equals(persistenceEnabled(), false);
    }

    boolean hasEvictionPolicy() {
        return EvictionScope.of(info) != EvictionScope.NONE;
    }

    /** Returns whether the server may evict keys that have no expiry. */
    boolean isCache() {
        return EvictionScope.of(info) == EvictionScope.ALL_KEYS;
    }

    String productAndVersion() {
        return info.product();
    }

    /**
     * Returns whether this server is certain to accept the other's {@code DUMP}. Valkey reports itself as Redis 7.2,
     * and has its own format from version 9.
     */
    boolean canRestoreFrom(ServerFacts other) {
        long valkey = other.number("valkey_version");
        return versionNumber() >= other.versionNumber() && (valkey < 9 || number("valkey_version") >= valkey);
    }

    /** Returns the Redis version as a number, such as 602 for 6.2. */
    int versionNumber() {
        return versionNumber(info);
    }

    static int versionNumber(InfoReply info) {
        Matcher version = Pattern.compile("([0-9]{1,3})\\.([0-9]{1,3})").matcher(info.text("redis_version"));
        return version.find() ? 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) : 0;
    }

    @Override
    public String toString() {
        return name(node);
    }

    static String name(Node node) {
        return "node " + node.quotedId() + " at " + NodeClientFactory.hostAndPort(node);
    }
}
