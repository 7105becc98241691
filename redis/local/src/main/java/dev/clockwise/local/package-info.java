/**
 * Runs real Redis servers on this machine for demos and tests. {@link dev.clockwise.local.LocalRedis} runs one server,
 * and {@link dev.clockwise.local.RedisBinary} selects the executable. {@code Watchdog} cleans up each server and its
 * directory even if the JVM is killed. The tests are in the {@code testkit} module, which depends on this one.
 */
@NullMarked
package dev.clockwise.local;

import org.jspecify.annotations.NullMarked;
