/**
 * The verb {@code owner}. {@code OwnerCommand} reads the keys and makes an {@code OwnerReport} for each. {@code OwnerText}
 * or {@code OwnerJson} prints it. The owner itself is found by {@link dev.clockwise.Placement}.
 */
@NullMarked
package dev.clockwise.cli.owner;

import org.jspecify.annotations.NullMarked;
