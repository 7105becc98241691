/**
 * A spymemcached client that follows a topology. Start with {@link dev.clockwise.spymemcached.TopologyClient}.
 *
 * <p>{@code ResolvedTopology} pairs a placement with socket addresses, and {@code TopologyLocator} uses it to find a
 * key's server. {@code TopologyConnection} listens for topology changes, connects to added servers and closes removed
 * ones.
 */
@NullMarked
package dev.clockwise.spymemcached;

import org.jspecify.annotations.NullMarked;
