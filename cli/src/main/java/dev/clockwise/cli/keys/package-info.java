/**
 * The verb {@code keys}.
 */
@NullMarked
package dev.clockwise.cli.keys;

import org.jspecify.annotations.NullMarked;
