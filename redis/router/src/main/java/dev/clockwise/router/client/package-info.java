/**
 * Client connections. {@link dev.clockwise.router.client.ClientSession} parses requests from a {@code RequestBuffer}
 * and reserves a {@code PendingReply} for each in the {@code ReplyQueue}. A {@code RelayedCall} completes it from one
 * node, or a {@code JoinedReply} from several. {@code FlowControl} suspends a client's requests,
 * {@code ReplyBackpressure} delays the replies from nodes, and {@code ClientMemory} counts the bytes of both.
 */
@NullMarked
package dev.clockwise.router.client;

import org.jspecify.annotations.NullMarked;
