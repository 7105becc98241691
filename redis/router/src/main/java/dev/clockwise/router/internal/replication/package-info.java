/**
 * Replication along the ring. A key's primary executes each command, and the router copies the result to the replicas.
 * Routers publish failed nodes as out of sync, and resync them when they return. Comments cite the protocol rules K1 to
 * K19 of {@code specs/design/replication.md}.
 */
@NullMarked
package dev.clockwise.router.internal.replication;

import org.jspecify.annotations.NullMarked;
