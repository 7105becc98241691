package dev.clockwise.router.command.session;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.error.ErrorPrefix;
import dev.clockwise.router.error.Reason;
import dev.clockwise.router.error.RouterError;
import dev.clockwise.wire.command.CommandSpec;

/**
 * Applies the outcome of a client's SELECT. Some clients ignore a rejection, and would then flush another application's
 * database instead of their own. Confined to the session's event loop.
 */
public final class DatabaseSelection {

    private final ClientSession session;
    private boolean rejected;

    DatabaseSelection(ClientSession session) {
        this.session = session;
    }

    void select(int database) {
        session.setDatabase(database);
        rejected = false;
    }

    /** Called for each command that the router rejects. */
    public void onRejected(CommandSpec spec) {
        rejected |= spec.name().equals("select");
    }

    /** Returns whether a command is FLUSHDB and the client's last SELECT was rejected. */
    public boolean isUnsafeFlush(CommandSpec spec) {
        return rejected && spec.name().equals("flushdb");
    }

    public RouterError unsafeFlushError() {
        String problem = "FLUSHDB is refused: this connection's last SELECT was rejected, so it would flush database "
                + session.database();
        return ErrorPrefix.ERR
                .error(Reason.DATABASE, problem)
                .withRemedy("check the topology's 'databases' setting, then send SELECT again or reconnect");
    }
}
