package dev.clockwise.router.node;

import dev.clockwise.Node;
import dev.clockwise.router.connection.Call;
import dev.clockwise.router.connection.ConnectionId;
import dev.clockwise.router.connection.ConnectionName;
import dev.clockwise.router.connection.ConnectionRole;
import dev.clockwise.router.connection.DisconnectReason;
import dev.clockwise.router.connection.Failure;
import dev.clockwise.router.connection.NodeClient;
import dev.clockwise.router.connection.RedisProtocol;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Initializes a node channel: authenticates, selects the protocol, sets the client name, identifies the server, and
 * runs a final {@link Step}. Confined to one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Handshake {
    /** The run id of a server that does not report it. */
    public static final String UNKNOWN_RUN_ID = "unknown";

    /**
     * Decides whether a channel may be used. Its commands are sent after authentication.
     *
     * @hidden internal
     */
    public interface Step {
        /** Accepts any channel that has authenticated. */
        Step NONE = handshake -> handshake.send(reply -> handshake.accept(), "PING");

        /**
         * Runs the step, which must eventually call {@code Handshake.accept}, {@code Handshake.reject} or another
         * completing method.
         */
        void run(Handshake handshake);

        /** Called at each health check of an established channel. */
        default CompletableFuture<?> maintain(Handshake handshake) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /**
     * The outcome of a handshake.
     *
     * @hidden internal
     */
    public sealed interface Result {}

    record Accepted() implements Result {}

    /**
     * The channel must not be used.
     *
     * @hidden internal
     */
    public record Rejected(DisconnectReason cause) implements Result {}

    /**
     * The client name carries a version below the server's minimum, but the router has since caught up.
     *
     * @hidden internal
     */
    public record Outdated(long minVersion) implements Result {}

    private final Node node;
    private final NodeAddress address;
    private final NodeCredentials.@Nullable Login login;
    private final List<String> passwords;
    private final ConnectionName name;
    private final NodeClient client;
    private final NodeClient channelClient;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private @Nullable ConnectionId id;
    private String runId = UNKNOWN_RUN_ID;
    private boolean clusterNode;
    private int database;
    private boolean databaseSelected;
    private Supplier<CompletableFuture<?>> beforeAccept = () -> CompletableFuture.completedFuture(null);

    public Handshake(
            Node node,
            NodeAddress address,
            NodeCredentials.@Nullable Login login,
            ConnectionName name,
            Consumer<Call> channel) {
        this.node = node;
        this.address = address;
        this.login = login;
        this.passwords = login == null ? List.of() : login.passwords();
        this.name = name;
        this.channelClient = NodeClient.over(channel);
        this.client = arguments -> databaseSelected
                ? CompletableFuture.failedFuture(new IllegalStateException("the connection has left database 0"))
                : channelClient.send(arguments);
    }

    /** Sends the handshake commands as one pipeline, with {@code version} in the client name. */
    public CompletableFuture<Result> run(RedisProtocol protocol, int database, long version, Step lastStep) {
        this.database = database;
        Runnable next = () -> initialize(protocol, version, lastStep);
        if (login == null) {
            next.run();
        } else {
            authenticate(login, 0, next);
        }
        return result;
    }

    /** Tries the passwords from {@code index} on. Only the last one is pipelined with the rest of the handshake. */
    private void authenticate(NodeCredentials.Login credentials, int index, Runnable next) {
        boolean isLast = index == passwords.size() - 1;
        Consumer<Value> onReply = reply -> {
            boolean accepted = !(reply instanceof Value.Error);
            if (accepted && credentials.file() != null) {
                credentials.file().onAccepted(address.toString(), passwords, index);
            }
            if (!isLast && accepted) {
                next.run();
            } else if (!isLast && reply.toString().startsWith("WRONGPASS")) {
                authenticate(credentials, index + 1, next);
            } else {
                rejectIfError(reply);
            }
        };
        send(onReply, "AUTH", credentials.user(), passwords.get(index));
        if (isLast) {
            next.run();
        }
    }

    private void initialize(RedisProtocol protocol, long version, Step lastStep) {
        if (protocol == RedisProtocol.CONTROL) {
            Step.NONE.run(this);
            return;
        }
        if (protocol == RedisProtocol.RESP3) {
            send(this::rejectIfError, "HELLO", "3");
        }
        send(this::rejectIfBusy, "CLIENT", "SETNAME", name.nameFor(version));
        send(this::recordServerInfo, "INFO", "server");
        send(this::recordConnectionId, "CLIENT", "INFO");
        if (name.role() == ConnectionRole.REPLICA_READER) {
            // Wait for the reply to INFO, which tells whether the server needs READONLY.
            send(reply -> enableReplicaReads(), "PING");
        } else {
            lastStep.run(this);
        }
    }

    /**
     * Sends a command and passes its reply to the callback. A missing reply is ignored, because the connection reports
     * its own failure.
     */
    private void send(Consumer<Value> callback, Object... arguments) {
        CompletableFuture<?> unused =
                client.send(RespConversions.command(arguments)).thenAccept(callback);
    }

    private void enableReplicaReads() {
        if (clusterNode) {
            send(this::rejectIfError, "READONLY");
        }
        Step.NONE.run(this);
    }

    private void rejectIfError(Value reply) {
        if (reply instanceof Value.Error error) {
            // A server that is not Redis may echo the password.
            String text = error.text();
            for (String password : passwords) {
                text = text.replace(password, "(the password)");
            }
            reject(DisconnectReason.Kind.REFUSED, Failure.sanitize(text));
        }
    }

    private void rejectIfBusy(Value reply) {
        if (reply instanceof Value.Error error && error.text().startsWith("BUSY ")) {
            rejectAsBusy();
        }
    }

    private void recordServerInfo(Value reply) {
        rejectIfBusy(reply);
        InfoReply info = InfoReply.parse(reply.toString());
        clusterNode = info.text("redis_mode").equals("cluster")
                || info.text("server_mode").equals("cluster");
        runId = info.runId().orElse(runId);
    }

    private void recordConnectionId(Value reply) {
        rejectIfBusy(reply);
        for (ClientEntry self : ClientEntry.parseList(reply.toString())) {
            id = new ConnectionId(self.id(), self.address(), runId);
        }
    }

    /** Sets a task that runs once all checks have passed. The channel is used after the task has ended, even if it fails. */
    public void setBeforeAccept(Supplier<CompletableFuture<?>> task) {
        beforeAccept = task;
    }

    /** Accepts the channel. */
    public void accept() {
        if (!isDone()) {
            CompletableFuture<?> unused = beforeAccept.get().whenComplete((done, error) -> selectDatabase());
        }
    }

    /** Selects the database last, because the checks read and write reserved keys, which are in database 0. */
    private void selectDatabase() {
        if (database == 0) {
            result.complete(new Accepted());
        } else if (!isDone()) {
            send(this::onDatabaseSelected, "SELECT", database);
            databaseSelected = true;
        }
    }

    private void onDatabaseSelected(Value reply) {
        rejectIfBusy(reply);
        if (reply instanceof Value.Error error) {
            reject(
                    DisconnectReason.Kind.REFUSED,
                    "it refuses SELECT " + database + " (" + Failure.sanitize(error.text())
                            + "): raise databases in its configuration, and allow +select");
        } else {
            result.complete(new Accepted());
        }
    }

    /** Rejects the channel. */
    public void reject(DisconnectReason.Kind kind, String reason) {
        result.complete(new Rejected(new DisconnectReason(kind, reason)));
    }

    /** Rejects the channel because the node is running a script. The connection is retried later. */
    public void rejectAsBusy() {
        result.complete(new Rejected(DisconnectReason.BUSY));
    }

    /** Requests a new channel whose client name carries at least this version. */
    public void restart(long version) {
        result.complete(new Outdated(version));
    }

    /** Returns whether the handshake has a result or has lost its channel. */
    public boolean isDone() {
        return result.isDone();
    }

    /** Returns a client whose commands are sent before all waiting calls. They run in database 0, or fail. */
    public NodeClient client() {
        return client;
    }

    /** Returns the node that the channel was opened for. */
    public Node node() {
        return node;
    }

    public NodeAddress address() {
        return address;
    }

    /** Returns whether the channel only tests an address of the node's host name, which may not be the one in use. */
    public boolean isAddressProbe() {
        return name.isAddressProbe();
    }

    public ConnectionRole role() {
        return name.role();
    }

    /** Returns the topology version in the channel's client name. */
    public long announcedVersion() {
        return name.sentVersion();
    }

    /** Returns the topology version that this process currently uses for the node. */
    public long currentVersion() {
        return name.currentVersion();
    }

    /** Returns whether the server runs in cluster mode. */
    public boolean isClusterNode() {
        return clusterNode;
    }

    /** Returns the server's {@code run_id}, which changes on every restart. */
    public String runId() {
        return runId;
    }

    public @Nullable ConnectionId id() {
        return id;
    }
}
