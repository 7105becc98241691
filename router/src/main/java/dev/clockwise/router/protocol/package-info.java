/**
 * What the router itself says to a Redis server. {@code RedisProtocol} greets it, checks it and obeys its {@code Fence}.
 * {@code Ask} sends any other command and gives the reply as a stage.
 */
@NullMarked
package dev.clockwise.router.protocol;

import org.jspecify.annotations.NullMarked;
