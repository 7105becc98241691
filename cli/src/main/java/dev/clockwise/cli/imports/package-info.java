/**
 * The verb {@code import}.
 */
@NullMarked
package dev.clockwise.cli.imports;

import org.jspecify.annotations.NullMarked;
