package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.cluster.Database.SizedKey;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.cluster.EndpointType;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Sends keys from one primary to another with {@code MIGRATE}. */
final class KeySender {
    private static final long MAX_TIMEOUT_MILLIS = 10_000;

    private final Cluster cluster;
    private final ClusterMember source;
    private final ClusterMember target;
    private final KeySizeLimit limit;
    private final String host;
    private final long timeoutMillis;

    /** The ports to try, in order. Only one remains once the target has replied. */
    private List<String> ports;

    private boolean probed;

    KeySender(Cluster cluster, ClusterMember source, ClusterMember target) {
        this.cluster = cluster;
        this.source = source;
        this.target = target;
        limit = KeySizeLimit.of(cluster, target.server());
        // A source blocks while its target is silent. The cluster must not take it for dead meanwhile.
        String nodeTimeout =
                cluster.setting(source.server(), "cluster-node-timeout").orElse("15000");
        timeoutMillis = Math.min(MAX_TIMEOUT_MILLIS, Long.parseLong(nodeTimeout) / 2);
        ports = candidatePorts();
        // A node that has restarted at a new IP address may still report its old one, so the source's view decides.
        ClusterView view = cluster.address()
                .parseView(
                        source.server(),
                        cluster.ask(source.server(), "CLUSTER NODES").toString(),
                        EndpointType.IP);
        host = cluster.peerHost(
                view.withId(target.id()).filter(ClusterMember::hasAddress).orElse(target));
    }

    /**
     * {@code MIGRATE} follows {@code tls-cluster}, but the port in {@code CLUSTER NODES} follows the mover's connection. If the
     * setting is hidden, the TLS port comes first: it rejects plain text at once, while a plain port lets a handshake time out.
     */
    private List<String> candidatePorts() {
        List<String> fields = cluster.setting(source.server(), "tls-cluster")
                .map(tls -> List.of(tls.equals("yes") ? "tls-port" : "port"))
                .orElse(List.of("tls-port", "port"));
        List<String> announced =
                Cluster.list(cluster.attempt(target.server(), Cluster.words("CLUSTER SHARDS"))).stream()
                        .flatMap(shard -> Stream.ofNullable(Cluster.map(shard).get("nodes")))
                        .flatMap(nodes -> Cluster.list(nodes).stream().map(Cluster::map))
                        .filter(node -> target.id().equals(String.valueOf(node.get("id"))))
                        .flatMap(node ->
                                fields.stream().filter(node::containsKey).map(field -> String.valueOf(node.get(field))))
                        .toList();
        return announced.isEmpty() ? List.of(Integer.toString(target.port())) : announced;
    }

    /**
     * Throws unless the target would accept these keys, whose slot must be closed. A target that does not import the slot
     * reads the whole {@code RESTORE} and checks the login and its rights, but then answers {@code MOVED} and stores nothing.
     */
    void probe(Database database, List<SizedKey> keys) {
        for (SizedKey key :
                keys.stream().sorted(Comparator.comparingLong(SizedKey::bytes)).toList()) {
            if (!probed || isLarge(key)) {
                Value reply = migrate(database, List.of(key), "COPY");
                if (reply.toString().contains("MOVED ")) {
                    probed = true;
                } else {
                    check(reply, key, false);
                }
            }
        }
    }

    /** Moves keys of an open slot. A large key goes alone: if it broke the connection, its batch would stay on both nodes. */
    void send(Database database, List<SizedKey> keys) {
        keys.stream().filter(this::isLarge).forEach(key -> sendBatch(database, List.of(key)));
        List<SizedKey> small = keys.stream().filter(key -> !isLarge(key)).toList();
        if (!small.isEmpty()) {
            sendBatch(database, small);
        }
    }

    /** Memory usage only approximates the serialized size, hence the margin. */
    private boolean isLarge(SizedKey key) {
        return key.bytes() > limit.bytes() / 4 * 3;
    }

    private void sendBatch(Database database, List<SizedKey> keys) {
        // A command that waits at a stopped source may run after its failover. Without REPLACE it overwrites nothing.
        Value reply = migrate(database, keys);
        check(reply.toString().contains("BUSYKEY") ? migrate(database, keys, "REPLACE") : reply, keys.get(0), true);
    }

    private void check(Value reply, SizedKey key, boolean slotIsOpen) {
        if (reply.toString().matches("(?s)IOERR.*|.*Protocol error.*")) {
            String failure =
                    "MIGRATE from " + source.server() + " to " + host + ":" + ports.get(0) + " fails (" + reply + "): ";
            // Throws a retryable failure if the target is down, so that the key is not blamed for that.
            cluster.ask(target.server(), "CLUSTER INFO");
            if (!isLarge(key)) {
                throw MoveException.retryable(
                        failure + "the source must reach that port, with TLS if tls-cluster is set");
            }
            // If the limit is unknown, the network may be at fault, and giving up would leave the slot open.
            String tooLarge = failure + limit.describe(key.name().toString(), key.bytes());
            throw slotIsOpen && !limit.known() ? MoveException.retryable(tooLarge) : new MoveException(tooLarge);
        }
        Cluster.checked(source.server(), "MIGRATE to " + target.server(), reply);
    }

    private Value migrate(Database database, List<SizedKey> keys, String... options) {
        int replySeconds = isLarge(keys.get(0)) ? Cluster.MAX_REPLY_SECONDS : Cluster.REPLY_SECONDS;
        for (int i = 0; ; i++) {
            byte[][] command = command(ports.get(i), database, keys, options);
            Value reply = database.selected(() -> cluster.attempt(source.server(), command, replySeconds));
            if (reply.toString().matches("(?s)OK|ERR Target instance replied.*")) {
                ports = List.of(ports.get(i));
            }
            if (!reply.toString().startsWith("IOERR") || i == ports.size() - 1) {
                return reply;
            }
        }
    }

    private byte[][] command(String port, Database database, List<SizedKey> keys, String... options) {
        NodeAddress address = NodeAddress.of(cluster.address().node(target.server()));
        List<String> login = address.password() == null
                ? List.of()
                : List.of("AUTH2", Objects.requireNonNullElse(address.user(), "default"), address.password());
        List<Value> names = keys.stream().map(SizedKey::name).toList();
        // The empty key stands for KEYS.
        return Words.command(
                "MIGRATE", host, port, "", database.index(), timeoutMillis, List.of(options), login, "KEYS", names);
    }
}
