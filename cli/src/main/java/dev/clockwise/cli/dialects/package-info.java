/**
 * The verb {@code dialects}: list the rules of other systems, or show one.
 *
 * <p>The record {@link dev.clockwise.dialect.Dialect} is the report. {@code DialectsText} and {@code DialectsJson} print
 * it. A new dialect needs no change here: it goes into {@link dev.clockwise.dialect}.
 */
@NullMarked
package dev.clockwise.cli.dialects;

import org.jspecify.annotations.NullMarked;
