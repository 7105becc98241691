package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.sql.SQLNonTransientException;

/**
 * A refusal: the databases, their schemas or a key are not as sharding requires. The message names the cause and the
 * remedy. Repeating the call does not help until the cause is removed.
 */
public final class ShardingException extends SQLNonTransientException {

    ShardingException(String message) {
        super(message);
    }

    ShardingException(String message, SQLException cause) {
        super(message, cause.getSQLState(), cause.getErrorCode(), cause);
    }
}
