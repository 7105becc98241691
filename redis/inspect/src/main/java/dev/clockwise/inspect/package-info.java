/**
 * What routers and the command learn by looking at the nodes.
 *
 * <p>A router shows at each node what it serves ({@code RouterPresence}, {@code Presence}), and {@code Routers} lists the
 * routers from that. {@code OldValues} finds stray keys that a new topology would serve again; {@code OldValueWatch} does so
 * in a router. {@code EmptyServers} reads the incarnations of new servers, to begin replication there.
 */
@NullMarked
package dev.clockwise.inspect;

import org.jspecify.annotations.NullMarked;
