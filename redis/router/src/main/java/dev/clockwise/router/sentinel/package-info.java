/**
 * Follows primaries that Redis Sentinel monitors. {@code Sentinels} has one {@code SentinelGroup} for each primary, and
 * that has one {@code SentinelLink} for each Sentinel. Connections see a group only as a {@code PrimaryTracker}.
 */
@NullMarked
package dev.clockwise.router.sentinel;

import org.jspecify.annotations.NullMarked;
