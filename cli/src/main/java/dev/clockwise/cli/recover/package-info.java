/**
 * The verb {@code recover}. {@code RecoverCommand} finds the loss, asks, and recovers. {@code RecoverText} and
 * {@code RecoverJson} render that. The module {@code mover} does the work.
 */
@NullMarked
package dev.clockwise.cli.recover;

import org.jspecify.annotations.NullMarked;
