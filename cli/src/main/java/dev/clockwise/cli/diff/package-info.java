/**
 * The verb {@code diff}.
 */
@NullMarked
package dev.clockwise.cli.diff;

import org.jspecify.annotations.NullMarked;
