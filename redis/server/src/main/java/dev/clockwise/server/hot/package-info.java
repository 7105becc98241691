/** Detects hot keys from sampled commands and selects read-mostly ones for the router's near cache. */
@NullMarked
package dev.clockwise.server.hot;

import org.jspecify.annotations.NullMarked;
