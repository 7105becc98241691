/** The commands, scripts and functions that the nodes know. Background tasks keep them current as nodes join and restart. */
@NullMarked
package dev.clockwise.router.catalog;

import org.jspecify.annotations.NullMarked;
