package dev.clockwise.router.internal.command.session;

import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.route.Databases;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.resp.Request;

/**
 * Applies the outcome of a client's SELECT. Some clients ignore a rejection, and would then read and overwrite another
 * application's keys. Confined to the session's event loop.
 */
public final class DatabaseSelection {
    private final ClientSession session;
    private boolean rejected;

    DatabaseSelection(ClientSession session) {
        this.session = session;
    }

    /** Executes a SELECT, or throws {@link RefusedException}. */
    void select(RoutingTable table, Request request) {
        try {
            select(Databases.parse(table, request, 1));
        } catch (RefusedException refused) {
            RouterError error = refused.error();
            throw error.reason() == Reason.DATABASE && table.topology().databases() == 1
                    ? new RefusedException(error.withRemedy(remedy(table)))
                    : refused;
        }
    }

    void select(int database) {
        session.setDatabase(database);
        rejected = false;
    }

    /** Called for each command that the router rejects. */
    public void onRejected(CommandSpec spec, Request request) {
        rejected |= spec.id() == CommandId.SELECT
                && (request.argumentCount() != 2 || Databases.selectsAnother(spec, request, session.database()));
    }

    /** Returns whether a command uses the selected database although the client's last SELECT was rejected. */
    public boolean refuses(CommandSpec spec) {
        return rejected
                && (spec.kind() == CommandKind.KEYLESS
                        ? spec.has(CommandTrait.READS_WHOLE_DATABASE)
                        : spec.id() != CommandId.FLUSHALL);
    }

    /** Returns the error for a command that this selection {@link #refuses}. */
    public RouterError refusal(RoutingTable table) {
        return ErrorPrefix.ERR
                .error(
                        Reason.DATABASE,
                        "this connection's last SELECT was rejected, so the command would use database "
                                + session.database() + ": it was not executed")
                .withRemedy(remedy(table) + ", and then send SELECT again or reconnect");
    }

    private String remedy(RoutingTable table) {
        return Databases.remedy(table, session.loop().options().policy());
    }
}
