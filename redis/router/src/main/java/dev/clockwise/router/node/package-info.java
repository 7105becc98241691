/**
 * Connections to a single node. {@code NodeConnection} is the entry point and {@code Connector} its state machine. The
 * {@code Dialer} opens a {@code NodeLink}, the {@code Handshake} validates it, and the {@code CallQueue} matches each
 * {@code Call} with its reply.
 *
 * <p>An unanswered write adds its channel to {@code InDoubtConnections}, and new calls wait until
 * {@code ConnectionKiller} has killed it. {@code MemoryBudget} and {@code DescriptorBudget} limit client resources.
 * {@code Environment} provides time and the network.
 */
@NullMarked
package dev.clockwise.router.node;

import org.jspecify.annotations.NullMarked;
