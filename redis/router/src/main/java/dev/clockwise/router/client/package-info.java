/**
 * One client, in any protocol. Begin at {@code ClientSession}: each request gets a {@code PendingReply}, and these leave
 * in order. A {@code RelayedCall} completes one from one node, a {@code JoinedReply} from several.
 *
 * <p>{@code Window}, {@code RateLimiter} and {@code node.Memory} keep a client from taking too much.
 */
@NullMarked
package dev.clockwise.router.client;

import org.jspecify.annotations.NullMarked;
