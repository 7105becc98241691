/**
 * One client's connection. Begin at {@code ClientSession}: it reads requests from a {@code RequestBuffer}, and each gets a
 * {@code PendingReply} in the {@code ReplyQueue}. A {@code RelayedCall} completes one from one node, a {@code JoinedReply}
 * from several. {@code FlowControl} and {@code ClientMemory} keep a client from taking too much.
 */
@NullMarked
package dev.clockwise.router.client;

import org.jspecify.annotations.NullMarked;
