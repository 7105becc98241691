/**
 * The verb {@code explain}.
 */
@NullMarked
package dev.clockwise.cli.explain;

import org.jspecify.annotations.NullMarked;
