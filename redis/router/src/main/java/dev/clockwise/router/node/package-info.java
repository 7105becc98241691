/**
 * One connection to one node. Begin at {@code NodeConnection}; its state machine is {@code Connector}. The {@code Dialer} opens a
 * {@code NodeLink}, the {@code Handshake} accepts or refuses it, and the {@code CallQueue} gives each {@code Call} its reply.
 *
 * <p>A write without a reply puts its channel among the {@code DoubtfulConnections}. New calls wait until the
 * {@code Killer} has ended it. {@code Memory} and {@code Descriptors} bound what clients may take. Time and the network
 * come from the {@code Environment}.
 */
@NullMarked
package dev.clockwise.router.node;

import org.jspecify.annotations.NullMarked;
