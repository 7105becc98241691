package dev.clockwise.router.internal.command.session;

import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.channels.Subscriptions;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.command.outage.OutageHandler;
import dev.clockwise.router.internal.command.transaction.Transaction;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.resp.RespWriter;
import java.util.function.Supplier;

/**
 * The Redis state of a client connection: user, name, transaction, scripts and subscriptions. Confined to the session's event
 * loop.
 */
public abstract class RedisClient extends ClientContext {
    private final Transaction transaction;
    private final Subscriptions subscriptions;
    private final DatabaseSelection selection;
    private final ClientScripts scripts;
    private final OutageHandler outages;
    private String user = Authenticator.DEFAULT_USER;
    private String name = "";

    protected RedisClient(
            ClientSession session,
            RouterScripts routerScripts,
            Supplier<CommandTable> commands,
            boolean splitTransactions,
            boolean exactSubscribers) {
        super(session);
        this.transaction = new Transaction(this, splitTransactions);
        this.subscriptions = new Subscriptions(session, exactSubscribers);
        this.selection = new DatabaseSelection(session);
        this.scripts = new ClientScripts(routerScripts, session);
        this.outages = new OutageHandler(this, transaction, commands);
    }

    public final Transaction transaction() {
        return transaction;
    }

    public final Subscriptions subscriptions() {
        return subscriptions;
    }

    public final DatabaseSelection selection() {
        return selection;
    }

    public final ClientScripts scripts() {
        return scripts;
    }

    public final OutageHandler outages() {
        return outages;
    }

    /** Returns the user of the last successful login. */
    public final String user() {
        return user;
    }

    final void setUser(String authenticatedUser) {
        user = authenticatedUser;
    }

    /** Returns the name that the client gave itself; empty if none. */
    final String name() {
        return name;
    }

    final void setName(String newName) {
        name = newName;
    }

    /** Changes the RESP version, also on the connection that watches keys for this client. */
    final void switchProtocol(int version) {
        if (version != respVersion()) {
            transaction.switchProtocol(version);
            session().setProtocol(version == RespWriter.RESP3 ? RedisProtocol.RESP3 : RedisProtocol.RESP2);
        }
    }

    @Override
    public final boolean isWatching() {
        return transaction.isWatching();
    }

    @Override
    public long heldBytes() {
        return super.heldBytes() + transaction.bytes() + subscriptions.bytes() + name.length();
    }

    /** Releases the state of a client that has disconnected. */
    protected final void close() {
        transaction.close();
        scripts.close();
        subscriptions.unsubscribeAll(() -> {});
        name = "";
    }
}
