package dev.clockwise.router.node;

import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The first calls of a channel: login, protocol, name and identity, and then one more {@link Step}. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Handshake {
    /** The run id of a server that does not report it. */
    public static final String UNKNOWN_RUN = "unknown";

    /** Decides whether a channel may serve. Its calls follow those of the login. */
    public interface Step {
        /** Accepts each channel whose login has passed. */
        Step NONE = handshake -> handshake.ask(reply -> handshake.accept(), "PING");

        /** Ends the handshake, now or later, by {@link Handshake#accept} or one of its siblings. */
        void run(Handshake handshake);

        /** Runs with the health checks of a channel that serves. */
        default CompletableFuture<?> maintain(Handshake handshake) {
            return CompletableFuture.completedFuture(null);
        }
    }

    sealed interface Result {}

    record Accepted() implements Result {}

    record Refused(Cause cause) implements Result {}

    /** The name's version is below the least that the server accepts, but the router has that version by now. */
    record Outdated(long least) implements Result {}

    private final NodeAddress address;
    private final ConnectionName name;
    private final NodeClient client;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private @Nullable ConnectionId id;
    private String runId = UNKNOWN_RUN;
    private boolean clusterNode;

    Handshake(NodeAddress address, ConnectionName name, Consumer<Call> channel) {
        this.address = address;
        this.name = name;
        this.client = NodeClient.over(channel);
    }

    /** Sends all calls at once. The channel's name gets {@code version}. */
    CompletableFuture<Result> run(RedisProtocol protocol, long version, Step last) {
        String password = address.password();
        if (password != null) {
            ask(this::refuseIfError, "AUTH", Objects.requireNonNullElse(address.user(), "default"), password);
        }
        if (protocol == RedisProtocol.CONTROL) {
            Step.NONE.run(this);
            return result;
        }
        if (protocol == RedisProtocol.RESP3) {
            ask(this::refuseIfError, "HELLO", "3");
        }
        ask(this::endIfBusy, "CLIENT", "SETNAME", name.report(version));
        ask(this::noteRun, "INFO", "server");
        ask(this::identify, "CLIENT", "INFO");
        last.run(this);
        return result;
    }

    /** Ignores a missing reply, because the connection reports why it was lost. */
    private void ask(Consumer<Value> then, Object... words) {
        CompletableFuture<?> unused = client.send(Words.command(words)).thenAccept(then);
    }

    private void refuseIfError(Value reply) {
        if (reply instanceof Value.Error error) {
            // A server that is no Redis may repeat what it was sent.
            String password = address.password();
            String text = error.text();
            refuse(Failure.shown(password == null ? text : text.replace(password, "(the password)")));
        }
    }

    private void endIfBusy(Value reply) {
        if (reply instanceof Value.Error error && error.text().startsWith("BUSY ")) {
            busy();
        }
    }

    private void noteRun(Value reply) {
        endIfBusy(reply);
        InfoReply info = InfoReply.parse(reply.toString());
        clusterNode = info.text("redis_mode").equals("cluster")
                || info.text("server_mode").equals("cluster");
        runId = info.runId().orElse(runId);
    }

    private void identify(Value reply) {
        endIfBusy(reply);
        for (ClientEntry self : ClientEntry.parseList(reply.toString())) {
            id = new ConnectionId(self.id(), self.address(), runId);
        }
    }

    /** The channel may serve. */
    public void accept() {
        result.complete(new Accepted());
    }

    /** The channel may not serve. */
    public void refuse(String why) {
        result.complete(new Refused(Cause.of(why)));
    }

    /** The node runs a script, so the handshake begins again later. */
    public void busy() {
        result.complete(new Refused(Cause.BUSY));
    }

    /** A new channel is to be opened, with at least this version in its name. */
    public void restart(long version) {
        result.complete(new Outdated(version));
    }

    /** Whether it has a result, or has lost its channel. */
    public boolean isOver() {
        return result.isDone();
    }

    /** Returns a client whose commands are sent before all waiting calls. */
    public NodeClient client() {
        return client;
    }

    /** Where the node is. */
    public NodeAddress address() {
        return address;
    }

    /** Who speaks. */
    public Role role() {
        return name.role;
    }

    /** The version in the channel's name. */
    public long namedVersion() {
        return name.reported();
    }

    /** The version that the process has for this node now. */
    public long version() {
        return name.present();
    }

    /** Whether the server has reported that it belongs to a Redis Cluster. */
    public boolean isClusterNode() {
        return clusterNode;
    }

    /** The server has this id until it is restarted. */
    public String runId() {
        return runId;
    }

    @Nullable
    ConnectionId id() {
        return id;
    }
}
