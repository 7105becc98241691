/**
 * The {@code diff} subcommand, which checks whether two inputs assign every key to the same node.
 *
 * <p>{@code DiffCommand} reads two topologies, or one topology and {@code RecordedOwners}, and compares them using
 * {@link dev.clockwise.difference}. {@code DiffText} and {@code DiffJson} render the {@code DiffReport}.
 */
@NullMarked
package dev.clockwise.cli.diff;

import org.jspecify.annotations.NullMarked;
