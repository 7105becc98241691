package dev.clockwise.router.command.session;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Applies the outcome of a client's SELECT. Some clients ignore a rejection, and would then flush another application's
 * database instead of their own. Confined to the session's event loop.
 */
public final class DatabaseSelection {
    private static final Pattern SCRIPTED_FLUSH = Pattern.compile("(?i)['\"]flushdb['\"]");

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

    /** Returns whether a request would run FLUSHDB although the client's last SELECT was rejected. */
    public boolean isUnsafeFlush(CommandSpec spec, Request request) {
        return rejected
                && switch (spec.name()) {
                    case "flushdb" -> true;
                    case "eval" -> containsFlush(request, 1);
                    case "script|load" -> containsFlush(request, 2);
                    default -> false;
                };
    }

    private static boolean containsFlush(Request request, int argument) {
        return SCRIPTED_FLUSH
                .matcher(request.argument(argument).toString(StandardCharsets.ISO_8859_1))
                .find();
    }

    public String unsafeFlushError() {
        return "ERR FLUSHDB is refused: this connection's last SELECT was rejected, so it would flush database "
                + session.database()
                + "; check the topology's 'databases' setting, then send SELECT again or reconnect";
    }
}
