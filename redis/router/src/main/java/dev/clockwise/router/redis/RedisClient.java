package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.channels.Subscriptions;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.ReplySink;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.Pieces;
import dev.clockwise.router.protocol.RedisProtocol;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.ProtocolException;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that speaks RESP. It turns bytes into requests for {@link RedisCommands}, and holds what Redis keeps for a
 * connection: protocol, name, login, transaction and subscriptions. Used in its event loop.
 */
public final class RedisClient extends ClientSession {
    private final RedisCommands commands;
    private final RequestBuffer requests;
    private final Transaction transaction;
    private final Subscriptions subscriptions = new Subscriptions(this, this::protocol);

    private RedisProtocol protocol = RedisProtocol.RESP2;
    private String name = "";

    /** A request that waits until all before it have their replies. */
    private @Nullable Request waiting;

    /** The version of the table when its last request was taken. A held one may leave later, but nothing follows it then. */
    long servedBy;

    RedisClient(RedisCommands commands, Limits limits, ReplySink sink) {
        super(commands.loop, commands.clients, commands.admission.rate(), sink);
        this.commands = commands;
        this.requests = new RequestBuffer(commands.admission, limits, this::reserveOrEvict);
        this.transaction = new Transaction(this, commands.planner, commands.held);
    }

    /** Whether it may hold so many bytes more. If not, it is closed. */
    boolean reserveOrEvict(long bytes) {
        if (!reserve(bytes)) {
            evict();
        }
        return !isClosed();
    }

    @Override
    protected void buffer(ByteBuf bytes) {
        requests.add(bytes);
    }

    @Override
    protected void putBack(ByteBuf frames) {
        if (waiting != null) {
            requests.putBack(waiting.frame());
            waiting = null;
        }
        requests.putBack(frames);
    }

    @Override
    protected boolean isBlocked() {
        return commands.blocking.bytes(this) > 0;
    }

    @Override
    protected void lastIsNext() {
        commands.held.resumeSoon(this);
    }

    @Override
    protected boolean serveNext() {
        Request request;
        try {
            request = waiting != null ? waiting : requests.next();
        } catch (ProtocolException breach) {
            refuse("Protocol error: " + breach.getMessage());
            return false;
        }
        waiting = null;
        if (request == null) {
            return false;
        }
        if (request.frame().readableBytes() > Pieces.READ) {
            count(); // from here on the connection to its node holds it
        }
        if (commands.serve(this, request)) {
            return true;
        }
        waiting = request;
        awaitReplies();
        return false;
    }

    @Override
    protected long requestBytes() {
        return requests.bytes()
                + transaction.bytes()
                + commands.blocking.bytes(this)
                + commands.held.bytes(this)
                + subscriptions.bytes()
                + name.length()
                + (waiting == null ? 0 : Pieces.weight(waiting.frame()));
    }

    @Override
    protected ByteBuf error(String text) {
        return writing(out -> out.error(text));
    }

    @Override
    protected void inputEnded() {
        commands.inputEnded(this);
        super.inputEnded();
    }

    @Override
    protected void release() {
        commands.left(this);
        transaction.close();
        subscriptions.leaveAll(() -> {});
        if (waiting != null) {
            waiting.release();
            waiting = null;
        }
        requests.close();
        name = "";
    }

    /** Notifies the client of its own mistake, after the replies that it waits for, and ends. */
    public void refuse(String error) {
        endWith("ERR " + error);
    }

    /** Values as bytes in the client's protocol. */
    ByteBuf writing(Consumer<RespWriter> values) {
        return protocol.write(values);
    }

    /** The shared connection on which this client reaches a node. */
    NodeConnection to(Node node) {
        return loop().to(node, protocol);
    }

    RedisProtocol protocol() {
        return protocol;
    }

    /** The version of RESP that the client speaks. */
    public int version() {
        return protocol.version();
    }

    void version(int asked) {
        protocol = asked == RespWriter.RESP3 ? RedisProtocol.RESP3 : RedisProtocol.RESP2;
    }

    Transaction transaction() {
        return transaction;
    }

    /** What the client listens to. */
    Subscriptions subscriptions() {
        return subscriptions;
    }

    /** The name that the client gave itself; empty if none. */
    public String name() {
        return name;
    }

    void name(String given) {
        name = given;
    }

    /** Whether it has logged in, or need not. */
    public boolean isLoggedIn() {
        return requests.isLoggedIn();
    }

    void loggedIn(boolean now) {
        requests.loggedIn(now);
    }

    /** Whether a part of a request has come, and the client is waited for to send the rest. */
    public boolean awaitsRest() {
        return !isFull() && requests.isAmidRequest();
    }

    /** Whether it listens to channels or patterns, so that messages may come at any time. */
    public boolean isListening() {
        return subscriptions.areAny();
    }

    /** How many requests have come. */
    public long requests() {
        return requests.requests();
    }
}
