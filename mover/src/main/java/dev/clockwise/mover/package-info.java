/**
 * Stray keys: keys that lie on a server that does not own them. {@code Audit} counts them, and {@code Removal} deletes
 * them. {@code OldValues} finds those that a new topology would serve again; {@code OldValueWatch} does so in a router.
 *
 * <p>A router shows at each node what it serves ({@code Nameplates}, {@code Nameplate}), so that no removal follows a wrong
 * file, and so that {@code Routers} can list them. {@code Visit} is a conversation with one node. Only {@code Nodes} knows the router's connections.
 */
@NullMarked
package dev.clockwise.mover;

import org.jspecify.annotations.NullMarked;
