/**
 * The {@code owner} subcommand. {@code OwnerCommand} looks up each key in a {@link dev.clockwise.Placement} and builds
 * an {@code OwnerReport}, which {@code OwnerText} renders.
 */
@NullMarked
package dev.clockwise.cli.owner;

import org.jspecify.annotations.NullMarked;
