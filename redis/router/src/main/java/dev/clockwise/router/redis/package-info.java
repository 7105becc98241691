/**
 * The commands of Redis clients. {@code RedisRouter} puts everything together. {@code RedisCommands.serve} makes a request a
 * {@code Command}, and the {@code CommandExecutor} owns that until its reply. Most go by the planner to shared connections.
 * The others have a class each: {@code Transaction}, {@code BlockingCommands}, {@code KeyListing}, {@code ElementScans},
 * {@code LocalCommands} and {@code Login}.
 */
@NullMarked
package dev.clockwise.router.redis;

import org.jspecify.annotations.NullMarked;
