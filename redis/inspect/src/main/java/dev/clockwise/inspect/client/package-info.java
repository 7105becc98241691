/**
 * Clients for sending administrative commands to nodes, with the router's authentication, TLS and fencing.
 * {@code NodeClientFactory} creates them. {@code AsyncNodeClient} returns futures and {@code BlockingNodeClient}
 * blocks; both fail with {@code MoveException}. {@code Survey} queries several servers at once.
 * {@code RouterInspector} gives access to a router in this process.
 */
@NullMarked
package dev.clockwise.inspect.client;

import org.jspecify.annotations.NullMarked;
