package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.channels.Subscriptions;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What Redis keeps for a connection: name, transaction and subscriptions. Used in the event loop of its session. */
public final class RedisClient implements ClientSession.Handler {
    private final RedisCommands commands;
    private final ClientSession session;
    final Transaction transaction;
    final Subscriptions subscriptions;
    final Receipts receipts = new Receipts();

    /** Null without a near cache. */
    final NearReads.@Nullable Marks marks;
    /** Null for plain servers. */
    final @Nullable SlotCalls slotCalls;

    /** The user of its last successful login. */
    String user = Users.DEFAULT_USER;
    /** The name that the client gave itself; empty if none. */
    String name = "";
    /** The generation of the table when its last request was taken. A held one may leave later, but nothing follows it then. */
    long servedBy;
    /** The number of its last command. */
    long lastCommand;

    /** The number of its last command that was no read. */
    long lastWrite;

    RedisClient(RedisCommands commands, ClientSession session) {
        Compatibility compatibility = commands.admission.compatibility();
        this.commands = commands;
        this.session = session;
        this.transaction =
                new Transaction(this, commands.planner, commands.executor, compatibility.splitTransactions());
        this.subscriptions = new Subscriptions(session, compatibility.exactSubscribers());
        Redirects redirects = commands.executor.redirects;
        this.slotCalls = redirects == null ? null : new SlotCalls(this, commands.planner, redirects);
        this.marks = commands.executor.near == null ? null : commands.executor.near.newMarks();
    }

    @Override
    public boolean serve(Request request) {
        return commands.serve(this, request);
    }

    @Override
    public long heldBytes() {
        return transaction.bytes()
                + commands.executor.bytes(this)
                + subscriptions.bytes()
                + name.length()
                + (slotCalls == null ? 0 : slotCalls.bytes());
    }

    @Override
    public boolean isBlocked() {
        return commands.executor.blocking.bytes(this) > 0;
    }

    @Override
    public boolean isListening() {
        return subscriptions.areAny();
    }

    @Override
    public void progressed() {
        // Postponed reads have used up numbers, so only an empty queue proves that all before are answered.
        if (marks != null && session.inFlight() == 0) {
            marks.answered(lastCommand, session.loop());
        }
        commands.executor.resumeSoon(this);
    }

    @Override
    public void throttled() {
        commands.clients.paused();
    }

    @Override
    public void inputEnded() {
        commands.executor.blocking.inputEnded(this);
    }

    @Override
    public void closed() {
        commands.left(this);
        transaction.close();
        subscriptions.leaveAll(() -> {});
        name = "";
    }

    /** Its connection. */
    public ClientSession session() {
        return session;
    }

    /** Values as bytes in the client's protocol. */
    ByteBuf writing(Consumer<RespWriter> values) {
        return session.protocol().write(values);
    }

    /** The shared connection on which this client reaches a node. */
    NodeConnection to(Node node) {
        return session.loop().to(node, session.protocol());
    }

    /** The version of RESP that the client speaks. */
    int version() {
        return session.protocol().version();
    }

    void version(int asked) {
        session.protocol(asked == RespWriter.RESP3 ? RedisProtocol.RESP3 : RedisProtocol.RESP2);
    }
}
