/**
 * Inspection of live Redis nodes, shared by the router and the command line.
 *
 * <p>Each router announces its topology on the nodes ({@code PresenceAnnouncer}, {@code Presence}), and
 * {@code ConnectedRouters} lists routers from these records. {@code StaleValues} finds stray keys that a new topology
 * would expose, and {@code StaleValueMonitor} runs that check inside a router. {@code ReplicationBootstrap} enables
 * replication on empty servers.
 */
@NullMarked
package dev.clockwise.inspect;

import org.jspecify.annotations.NullMarked;
