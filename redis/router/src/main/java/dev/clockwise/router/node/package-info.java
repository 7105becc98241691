/**
 * One connection to one node, in any protocol. Begin at {@code NodeConnection}: each {@code Call} leaves in order and
 * gets the next reply. {@code PendingCalls} keeps their order and deadlines. {@code NodeLink} is one channel; the
 * {@code Dialer} opens a new one after a break, and the {@code Handshake} leads it past the fence.
 *
 * <p>A write without an answer puts its channel among the {@code DoubtfulConnections}; new calls wait until the
 * {@code Killer} has ended it. {@code Memory} and {@code Descriptors} bound what clients may take.
 *
 * <p>Two interfaces keep the outside away: {@code NodeProtocol} (what is said) and {@code Environment} (time and network).
 */
@NullMarked
package dev.clockwise.router.node;

import org.jspecify.annotations.NullMarked;
