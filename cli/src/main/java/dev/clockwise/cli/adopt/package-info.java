/**
 * The {@code adopt} subcommand, which replaces another system's placement rule without moving keys.
 *
 * <p>{@code AdoptCommand} gets the new topology from {@link dev.clockwise.dialect.Adoption}, verifies that key owners
 * are unchanged, and writes it.
 */
@NullMarked
package dev.clockwise.cli.adopt;

import org.jspecify.annotations.NullMarked;
