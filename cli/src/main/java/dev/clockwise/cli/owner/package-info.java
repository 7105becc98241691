/**
 * The verb {@code owner}.
 */
@NullMarked
package dev.clockwise.cli.owner;

import org.jspecify.annotations.NullMarked;
