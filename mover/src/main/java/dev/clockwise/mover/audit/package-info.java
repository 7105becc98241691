/**
 * Stray keys: keys that lie on a server that does not own them. {@code Audit} counts them, and {@code Removal} deletes
 * them. {@code OldValues} finds those that a new topology would serve again; {@code OldValueWatch} does so in a router.
 *
 * <p>A router shows at each node what it serves ({@code Nameplates}, {@code Nameplate}), so that no removal follows a wrong
 * file, and so that {@code Routers} can list them.
 */
@NullMarked
package dev.clockwise.mover.audit;

import org.jspecify.annotations.NullMarked;
