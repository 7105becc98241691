/**
 * Shards SQL databases by key, and reshards them under traffic. Start with {@link dev.clockwise.jdbc.Shards}.
 *
 * <p>Each key belongs to one of a fixed number of <em>slots</em>. Each database records which slots it owns, and every
 * transaction checks that record under a lock, so an outdated or suspended process can do no harm. A <em>handover</em>
 * moves a batch of slots from one database to another. {@code specs/formats/sql-shards-v1.md} specifies both.
 */
@NullMarked
package dev.clockwise.jdbc;

import org.jspecify.annotations.NullMarked;
