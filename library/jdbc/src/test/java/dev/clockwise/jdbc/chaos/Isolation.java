package dev.clockwise.jdbc.chaos;

/** The isolation levels of JDBC. PostgreSQL treats the first two alike. */
enum Isolation {
    READ_UNCOMMITTED,
    READ_COMMITTED,
    REPEATABLE_READ,
    SERIALIZABLE
}
