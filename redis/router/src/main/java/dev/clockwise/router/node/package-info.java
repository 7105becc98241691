/**
 * The options and metrics of the connections to nodes. The supported API is {@code NodeOptions}, {@code NodeMeters} and
 * {@code ConnectionStatus}.
 *
 * <p>The other types are internal. They are here because released signatures name them:
 *
 * <ul>
 *   <li>{@code NodeCredentials} is a component of {@code NodeOptions}. It takes a {@code NodeAddress}, which may
 *       contain a {@code SentinelAddress}, and uses the package-private {@code HostVerifyingSslContext}.
 *   <li>{@code NodeMeter} is returned by {@code NodeMeters.all}.
 *   <li>{@code Endpoint} is a parameter of {@code RoutingTable.has}.
 *   <li>{@code Environment} and {@code Handshake} appear in {@code Fleet.start}. By subject, they belong to the
 *       internal package {@code connection}, on which no other type here may depend.
 * </ul>
 */
@NullMarked
package dev.clockwise.router.node;

import org.jspecify.annotations.NullMarked;
