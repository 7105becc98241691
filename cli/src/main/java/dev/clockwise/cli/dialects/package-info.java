/**
 * The {@code dialects} subcommand, which lists the supported placement rules of other systems.
 *
 * <p>{@code DialectsText} and {@code DialectsJson} render {@link dev.clockwise.dialect.Dialect} directly, so a dialect
 * added to {@link dev.clockwise.dialect} requires no change here.
 */
@NullMarked
package dev.clockwise.cli.dialects;

import org.jspecify.annotations.NullMarked;
