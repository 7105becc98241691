/**
 * The {@code recover} subcommand. {@code RecoverCommand} assesses the data loss, asks for confirmation and runs the
 * recovery, which the {@code mover} module implements. {@code RecoverText} and {@code RecoverJson} render the results.
 */
@NullMarked
package dev.clockwise.cli.recover;

import org.jspecify.annotations.NullMarked;
