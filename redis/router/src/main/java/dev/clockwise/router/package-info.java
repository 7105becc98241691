/**
 * The router. {@link dev.clockwise.router.Router} and {@link dev.clockwise.router.LocalRouter} are its entry points for Java
 * programs; module {@code server} puts it on a public port.
 *
 * <p>Command code ({@code command}, {@code channels}) reaches the nodes through {@code backend.Backend}, which
 * {@code standalone}, {@code replication.routing} and {@code cluster.routing} implement. {@code docs/design/architecture.md} lists all
 * packages.
 *
 * <p><b>GET user:42</b> is handled entirely in the client's event loop:
 *
 * <pre>
 * client.ClientChannel.channelRead    receives the bytes
 * client.ClientSession.serveRequests  parses a request, unless FlowControl has paused the client
 * command.RedisCommands.serve         classifies it, and reserves its position in the ReplyQueue
 * command.CommandExecutor.execute     passes it to the backend of the current routing table
 * backend.Backend.tryExecute          finds the node with route.RoutePlanner.singleKeyOwner
 * connection.CallQueue.add            forwards the same bytes on the shared connection
 *
 * connection.NodeLink.channelRead     receives the reply
 * connection.CallQueue.onReply        matches it with the oldest call
 * client.ReplyQueue.complete          writes it after all earlier replies
 * </pre>
 *
 * <p><b>MGET over three nodes</b> is split into three parts by {@code RoutePlanner.plan}. {@code client.JoinedReply}
 * waits for the three replies, and {@code ReplyMerger} puts the values in key order.
 *
 * <p><b>A topology change</b> is applied by {@code fleet.Fleet.applyRevision}, and adopted by each {@code FleetLoop}.
 * During resharding, {@code route.HoldPolicy} decides which commands must wait.
 */
@NullMarked
package dev.clockwise.router;

import org.jspecify.annotations.NullMarked;
