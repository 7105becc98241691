package dev.clockwise.jdbc;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a test with a {@link Product} parameter on PostgreSQL and MariaDB. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@EnumSource(names = {"POSTGRESQL", "MARIADB"})
@interface OnServers {}
