package dev.clockwise.router.internal.route;

import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Checks database numbers against the topology. An invalid number causes a {@link RefusedException}. */
public final class Databases {
    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]*");
    private static final int MAX_INTEGER_LENGTH = 18;
    private static final String RANGE_ERROR = "DB index is out of range";

    private Databases() {}

    /** Parses an argument as a database of the topology. */
    public static int parse(RoutingTable table, Request request, int argument) {
        String text = request.length(argument) > MAX_INTEGER_LENGTH
                ? ""
                : request.argument(argument).toString(StandardCharsets.US_ASCII);
        if (!INTEGER.matcher(text).matches()) {
            throw new RefusedException(RouterError.NOT_AN_INTEGER);
        }
        long database = Long.parseLong(text);
        int count = table.topology().databases();
        if (database < 0 || database >= count) {
            throw new RefusedException(
                    count > 1
                            ? ErrorPrefix.ERR.error(Reason.DATABASE, RANGE_ERROR)
                            : ErrorPrefix.ERR
                                    .error(Reason.DATABASE, RANGE_ERROR + ": the topology has only database 0")
                                    .withRemedy(
                                            "raise its 'databases' setting (not with replication, reroute or a cluster)"));
        }
        return (int) database;
    }

    /** Returns what a client that needs another database can do with this backend and policy. */
    public static String remedy(RoutingTable table, FailurePolicy policy) {
        String usePrefix = "use database 0 with a key prefix";
        if (table.isCluster()) {
            return usePrefix + " (a Redis Cluster has no other)";
        } else if (table.membership() != null) {
            return usePrefix + " (replication supports no other)";
        } else if (policy == FailurePolicy.REROUTE) {
            return usePrefix + " (the reroute policy supports no other)";
        }
        int count = table.topology().databases();
        return "raise the topology's 'databases' setting with clockwise move --databases, or "
                + (count == 1 ? usePrefix : "use a database below " + count);
    }

    /** Returns the database that a MOVE or COPY names, or 0 if the request names none. */
    public static int parseTarget(RoutingTable table, CommandSpec spec, Request request) {
        int argument = spec.targetDatabaseIndex(request);
        return argument == 0 ? 0 : parse(table, request, argument);
    }

    /** Returns whether a request is a SELECT of anything but the given database. */
    public static boolean selectsAnother(CommandSpec spec, Request request, int database) {
        return spec.id() == CommandId.SELECT
                && request.argumentCount() == 2
                && !request.argumentEquals(1, Integer.toString(database));
    }

    /** Checks that a database which was valid earlier is still in the topology. */
    public static void requireServed(RoutingTable table, int database) {
        if (!table.hasDatabase(database)) {
            throw new RefusedException(ErrorPrefix.ERR
                    .error(
                            Reason.DATABASE,
                            RANGE_ERROR + ": database " + database
                                    + " is no longer served, because the topology's 'databases' setting was lowered to "
                                    + table.topology().databases())
                    .withRemedy("select another database"));
        }
    }
}
