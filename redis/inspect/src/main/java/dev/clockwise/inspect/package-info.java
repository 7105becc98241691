/**
 * Lets routers and commands observe a fleet and each other through its servers, without changing any stored data.
 *
 * <p>A router announces its topology in connection names ({@code PresenceAnnouncer}, {@code Presence}), and a mover its
 * progress ({@code MoveReporter}). {@code ConnectedRouters} lists the routers. {@code StaleValues} finds stray keys that
 * a new topology would expose.
 */
@NullMarked
package dev.clockwise.inspect;

import org.jspecify.annotations.NullMarked;
