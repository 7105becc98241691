/**
 * The router as a server. Begin at {@code Server}: it starts one {@code RedisListener} for each cluster, and all share
 * the same {@code Threads}. A listener binds a port and gives each new client to {@code front}. {@code document} reads
 * the settings. {@code admin} answers operators over HTTP, and {@code page} is what their browser shows.
 */
@NullMarked
package dev.clockwise.server;

import org.jspecify.annotations.NullMarked;
