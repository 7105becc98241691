/**
 * What the router itself says to a Redis server. {@code RedisProtocol} runs the handshake and checks it.
 * {@code Fence} is the key that keeps late routers out, with the script that raises it. {@code FenceCheck} obeys it.
 * {@code InternalCommand} sends any other command and gives the reply as a stage.
 */
@NullMarked
package dev.clockwise.router.protocol;

import org.jspecify.annotations.NullMarked;
