/**
 * The verb {@code adopt}.
 */
@NullMarked
package dev.clockwise.cli.adopt;

import org.jspecify.annotations.NullMarked;
