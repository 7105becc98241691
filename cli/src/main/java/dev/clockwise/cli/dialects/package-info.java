/**
 * The verb {@code dialects}.
 */
@NullMarked
package dev.clockwise.cli.dialects;

import org.jspecify.annotations.NullMarked;
