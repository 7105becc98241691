/**
 * The verb {@code owner}. {@code OwnerCommand} reads the keys and makes an {@code OwnerReport} for each. {@code OwnerText}
 * prints it as text. The owner itself is found by {@link dev.clockwise.Placement}.
 */
@NullMarked
package dev.clockwise.cli.owner;

import org.jspecify.annotations.NullMarked;
