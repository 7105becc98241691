/**
 * Shards the tables of a small shop with {@code clockwise-jdbc}, and reshards them under traffic. See
 * docs/guides/resharding-a-database.md.
 */
package dev.clockwise.example.jdbc;
