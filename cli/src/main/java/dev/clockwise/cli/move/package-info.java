/**
 * The {@code move} subcommand. {@code MoveCommand} shows the plan, runs preflight checks, asks for confirmation and
 * then runs the move, which the {@code mover} module implements. {@code MoveTargetOptions} selects the target topology
 * and {@code ThrottleOption} limits the speed. {@code MoveProgress} shows progress; {@code MoveText} and
 * {@code MoveJson} render the results.
 */
@NullMarked
package dev.clockwise.cli.move;

import org.jspecify.annotations.NullMarked;
