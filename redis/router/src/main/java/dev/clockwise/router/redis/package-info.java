/**
 * The commands of Redis clients. {@code RedisRouter} puts everything together. A {@code RedisClient} reads requests, and
 * {@code RedisCommands.serve} sends each on its way. Most go by the planner to shared connections. The others have a
 * class each: {@code Transaction}, {@code BlockingCommands}, {@code KeyListing}, {@code ElementScans},
 * {@code LocalCommands} and {@code Login}.
 */
@NullMarked
package dev.clockwise.router.redis;

import org.jspecify.annotations.NullMarked;
