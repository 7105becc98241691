/**
 * The node connections of one event loop. {@code ConnectionRegistry} opens, shares and closes them, and
 * {@code ConnectionPool} keeps the idle dedicated ones. Both see their loop as a {@code LoopContext}.
 */
@NullMarked
package dev.clockwise.router.internal.pool;

import org.jspecify.annotations.NullMarked;
