package dev.clockwise.jdbc;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a test with a {@link Product} parameter on PostgreSQL and MariaDB. */
@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
@ParameterizedTest
@EnumSource(names = {"POSTGRESQL", "MARIADB"})
@interface OnServers {}
