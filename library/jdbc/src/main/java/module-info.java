/** Shards PostgreSQL and MariaDB databases by key, and reshards them under traffic. */
module dev.clockwise.jdbc {
    requires dev.clockwise.core;
    requires transitive java.sql;
    requires static transitive org.jspecify;

    exports dev.clockwise.jdbc;
}
