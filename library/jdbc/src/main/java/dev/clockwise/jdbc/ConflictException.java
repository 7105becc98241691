package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;

/** Another process held a lock or changed a record first. The transaction is rolled back, and may be repeated. */
final class ConflictException extends SQLTransientException {

    ConflictException(String message) {
        super(message);
    }

    ConflictException(String message, SQLException cause) {
        super(message, cause.getSQLState(), cause.getErrorCode(), cause);
    }
}
