/**
 * The router. {@link dev.clockwise.router.Router} and {@link dev.clockwise.router.LocalRouter} are its entry points for Java
 * programs; module {@code server} puts it on a public port.
 *
 * <p>Command code ({@code command}, {@code channels}) reaches the nodes through {@code backend.Backend}, which
 * {@code standalone}, {@code replication.routing} and {@code cluster.routing} implement. {@code docs/architecture.md} lists all
 * packages.
 *
 * <p><b>GET user:42</b> stays in one thread, the client's event loop:
 *
 * <pre>
 * client.ClientChannel.channelRead  bytes arrive
 * client.ClientSession.serve        they become a request, if FlowControl lets one more be in flight
 * command.RedisCommands.serve       classifies it, and reserves its place in the ReplyQueue
 * command.CommandExecutor.execute   offers it to the backend of the current routing table
 * backend.Backend.tryExecute        route.Planner.onlyOwner gives the key its node
 * node.CallQueue.add                the same bytes leave on the connection that all share
 *
 * node.NodeLink.channelRead         the reply arrives
 * node.CallQueue.received           it belongs to the oldest call
 * client.ReplyQueue.complete        it leaves after all earlier replies
 * </pre>
 *
 * <p><b>MGET over three nodes</b> differs in the middle. {@code Planner.plan} cuts it into three parts, and the backend
 * sends them. {@code client.JoinedReply} waits for all three replies, and {@code ReplyJoins} puts the values into
 * the order of the keys.
 *
 * <p><b>A topology change</b> has four steps, and {@code fleet.Fleet.change} shows them. {@code FleetLoop} does the work in
 * each event loop. During a move, {@code route.Holds} says which commands wait in the executor.
 */
@NullMarked
package dev.clockwise.router;

import org.jspecify.annotations.NullMarked;
