/**
 * The router. {@link dev.clockwise.router.Router} is its entry point for Java programs; module {@code server} puts it on a port.
 *
 * <p>Each package knows only those before it: {@code node} (one connection), {@code fleet} (all nodes, the topology),
 * {@code client} (order of replies), {@code protocol} (RESP towards nodes), {@code route} (who serves a key),
 * {@code channels} (subscriptions), {@code redis} (commands). The first three know no protocol.
 *
 * <p><b>GET user:42</b> stays in one thread, the client's event loop:
 *
 * <pre>
 * client.ClientChannel.channelRead     bytes arrive
 * client.ClientSession.received        may this client have one more request in flight?
 * redis.RedisClient.serveNext          the bytes become a request
 * redis.RedisCommands.serve            checks it, and reserves its place among the replies: a PendingReply
 * route.Planner.onlyOwner              the key gets its node
 * client.ClientSession.send            stops reading from the client if the node is slow
 * node.NodeConnection.send             the same bytes leave as a RelayedCall, on the connection that all share
 *
 * node.NodeLink.channelRead            the reply arrives
 * node.NodeConnection.Events.received  it belongs to the oldest call, which completes the PendingReply
 * client.ClientSession.completed       it leaves through ClientChannel.reply, after all earlier replies
 * </pre>
 *
 * <p><b>MGET over three nodes</b> differs in the middle. {@code Planner.plan} cuts it into three parts, and
 * {@code RedisCommands.send} sends them. {@code client.JoinedReply} waits for all three replies, and
 * {@code redis.ReplyJoins} puts the values into the order of the keys.
 *
 * <p><b>A topology change</b> has four steps, and {@code fleet.Fleet.change} shows them. {@code FleetLoop} does the work in
 * each event loop. During a move, {@code route.Holds} says which commands wait, and {@code redis.HeldCommands} keeps them.
 */
@NullMarked
package dev.clockwise.router;

import org.jspecify.annotations.NullMarked;
