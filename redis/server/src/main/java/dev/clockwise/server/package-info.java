/**
 * The router as a network server. The entry point is {@code RouterServer}, which starts one {@code RedisListener} per
 * configured fleet on shared {@code ServerThreads}. The subpackages are {@code front} (client admission, TLS and
 * authentication), {@code document} (configuration), {@code admin} (the HTTP API) and {@code page} (the web UI).
 */
@NullMarked
package dev.clockwise.server;

import org.jspecify.annotations.NullMarked;
