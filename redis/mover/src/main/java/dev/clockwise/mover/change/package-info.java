/**
 * The one path by which a command changes a topology. A command describes a {@link dev.clockwise.mover.change.Change},
 * and {@link dev.clockwise.mover.change.ChangePipeline} surveys the servers, runs the checks, asks for confirmation,
 * surveys again and publishes.
 *
 * <p>{@code CheckTable} says which checks apply to which change, what a silent server means, and what {@code --force}
 * overrides. To add a check, write a function from the change and the surveyed facts to its problems, and add a row.
 */
@NullMarked
package dev.clockwise.mover.change;

import org.jspecify.annotations.NullMarked;
