/**
 * What a router knows about the servers of a replicated topology: their sync state ({@code Holder}), whether it can
 * connect to them ({@code ReachabilitySnapshot}), and whether it may have missed a failover ({@code ReadLease}).
 * {@code Membership} combines these for one routing table.
 */
@NullMarked
package dev.clockwise.router.internal.membership;

import org.jspecify.annotations.NullMarked;
