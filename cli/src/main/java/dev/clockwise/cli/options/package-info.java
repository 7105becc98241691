/**
 * The verb {@code options}.
 */
@NullMarked
package dev.clockwise.cli.options;

import org.jspecify.annotations.NullMarked;
