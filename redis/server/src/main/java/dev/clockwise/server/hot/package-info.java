/** Finds the hot keys of a router in its samples, and gives those that are mostly read to its near cache. */
@NullMarked
package dev.clockwise.server.hot;

import org.jspecify.annotations.NullMarked;
