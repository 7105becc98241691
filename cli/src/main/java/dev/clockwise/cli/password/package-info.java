/**
 * The verb {@code password}.
 */
@NullMarked
package dev.clockwise.cli.password;

import org.jspecify.annotations.NullMarked;
