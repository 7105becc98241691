/**
 * The verb {@code diff}: do two sides give each key the same node, and why not?
 *
 * <p>{@code DiffCommand} reads two topologies, or one and {@code RecordedOwners}. It asks {@link
 * dev.clockwise.difference} and makes a {@code DiffReport}. {@code DiffText} and {@code DiffJson} print the report.
 */
@NullMarked
package dev.clockwise.cli.diff;

import org.jspecify.annotations.NullMarked;
