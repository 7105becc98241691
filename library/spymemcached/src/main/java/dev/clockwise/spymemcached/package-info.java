/**
 * A spymemcached client that follows a topology. Start at {@link dev.clockwise.spymemcached.TopologyClient}.
 *
 * <p>{@code Layout} is a placement with its addresses. {@code TopologyLocator} finds the server of a key by a layout.
 * {@code TopologyConnection} hears of new topologies, connects to servers that join, and closes those that leave.
 */
@NullMarked
package dev.clockwise.spymemcached;

import org.jspecify.annotations.NullMarked;
