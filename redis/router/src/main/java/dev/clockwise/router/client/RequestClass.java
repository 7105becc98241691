package dev.clockwise.router.client;

/** What {@link AdmissionControl} knows about the memory that a request's reply will need. */
public enum RequestClass {
    /** The reply is small, or the router produces it immediately. */
    SMALL_REPLY,

    /** MULTI, after which earlier reads can no longer be repeated. */
    TRANSACTION_START,

    /** A small read. If its reply does not fit in memory, the router can drop it and execute the read again later. */
    REPEATABLE_READ,

    /** A command that may return any amount of data and cannot be repeated, such as LPOP or a script. */
    DATA_COMMAND,

    /** The EXEC of a transaction that may return any amount of data. */
    DATA_TRANSACTION;

    boolean isTransaction() {
        return this == TRANSACTION_START || this == DATA_TRANSACTION;
    }

    boolean returnsData() {
        return this != SMALL_REPLY && this != TRANSACTION_START;
    }
}
