package dev.clockwise.jdbc.chaos;

import dev.clockwise.jdbc.ShardingException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Classifies the exceptions that the children get. */
final class Failures {
    private static final String CONNECTION_EXCEPTION_CLASS = "08";
    private static final Set<String> SERIALIZATION_FAILURE_AND_DEADLOCK = Set.of("40001", "40P01");

    /** PostgreSQL: an idle transaction was ended, a lock timed out, and the server is stopping or starting. */
    private static final Set<String> POSTGRESQL_STATES = Set.of("25P03", "55P03", "57P01", "57P02", "57P03");

    private static final int MARIADB_LOCK_WAIT_TIMEOUT = 1205;

    private static final Pattern GOAL_CHANGE = Pattern.compile("has (canceled|replaced) this resharding");

    private Failures() {}

    /** Returns whether a fault or a conflict explains the exception. They explain no refusal by Clockwise. */
    static boolean isExpected(SQLException failure) {
        if (failure instanceof ShardingException) {
            return false;
        }
        String state = stateOf(failure);
        return failure instanceof SQLTransientException
                || state.startsWith(CONNECTION_EXCEPTION_CLASS)
                || isConflict(failure)
                || POSTGRESQL_STATES.contains(state)
                || failure.getErrorCode() == MARIADB_LOCK_WAIT_TIMEOUT;
    }

    /** Returns whether the database has rolled the transaction back because of another one. */
    static boolean isConflict(SQLException failure) {
        return SERIALIZATION_FAILURE_AND_DEADLOCK.contains(stateOf(failure));
    }

    /** Returns whether a resharding has stopped because a process canceled or replaced its goal. */
    static boolean isGoalChange(SQLException failure) {
        return failure instanceof ShardingException
                && GOAL_CHANGE.matcher(String.valueOf(failure.getMessage())).find();
    }

    private static String stateOf(SQLException failure) {
        return Objects.requireNonNullElse(failure.getSQLState(), "");
    }
}
