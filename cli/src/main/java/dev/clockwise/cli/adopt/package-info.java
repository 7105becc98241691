/**
 * The verb {@code adopt}: leave another system's rule without moving a key.
 *
 * <p>{@code AdoptCommand} gets the new topology from {@link dev.clockwise.dialect.Adoption}, proves that the owners are
 * the same, and writes it.
 */
@NullMarked
package dev.clockwise.cli.adopt;

import org.jspecify.annotations.NullMarked;
