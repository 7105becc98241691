package dev.clockwise.server.document;

import java.time.Duration;

/**
 * Timeouts for connections to Redis nodes.
 *
 * @param connect the time allowed to establish a connection
 * @param reply the time allowed for the reply to a command
 */
public record Timeouts(Duration connect, Duration reply) {}
