/**
 * The verb {@code files}.
 */
@NullMarked
package dev.clockwise.cli.files;

import org.jspecify.annotations.NullMarked;
