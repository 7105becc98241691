/**
 * The verb {@code terminal}.
 */
@NullMarked
package dev.clockwise.cli.terminal;

import org.jspecify.annotations.NullMarked;
