package dev.clockwise.jdbc;

import dev.clockwise.testkit.SqlServer;

/** A database product on which a test runs. */
enum Product {
    POSTGRESQL,
    MARIADB,
    H2;

    /** Returns the first value on PostgreSQL and H2, and the second on MariaDB. */
    String choose(String standard, String mariaDb) {
        return this == MARIADB ? mariaDb : standard;
    }

    SqlServer.Kind serverKind() {
        return SqlServer.Kind.valueOf(name());
    }
}
