/**
 * Real Redis servers on this machine, for demos and tests. Start at {@link dev.clockwise.local.LocalRedis}: one server.
 * {@link dev.clockwise.local.RedisBinary} chooses the program. {@code Watchdog} is the shell that removes a server and its
 * folder, even when this JVM is killed. The tests are in the module {@code testkit}, which depends on this one.
 */
@NullMarked
package dev.clockwise.local;

import org.jspecify.annotations.NullMarked;
