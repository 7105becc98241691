/**
 * A sharded table that can be resharded while it is in use. Start with {@link dev.clockwise.example.jdbc.Resharder}.
 * The protocol and its assumptions are in docs/guides/resharding-a-database.md.
 */
@NullMarked
package dev.clockwise.example.jdbc;

import org.jspecify.annotations.NullMarked;
