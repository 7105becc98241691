/**
 * Client connections. {@link dev.clockwise.router.client.ClientSession} parses requests from a {@code RequestBuffer}
 * and reserves a {@code PendingReply} for each in the {@code ReplyQueue}. A {@code RelayedCall} completes it from one
 * node, or a {@code JoinedReply} from several. {@code FlowControl} and {@code ClientMemory} apply backpressure and
 * memory limits.
 */
@NullMarked
package dev.clockwise.router.client;

import org.jspecify.annotations.NullMarked;
