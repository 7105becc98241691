/**
 * The verb {@code up}.
 */
@NullMarked
package dev.clockwise.cli.up;

import org.jspecify.annotations.NullMarked;
