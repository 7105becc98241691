/**
 * The {@code status} subcommand. {@code StatusCommand} queries each router's {@code /status} endpoint, and
 * {@code StatusText} renders the responses.
 */
@NullMarked
package dev.clockwise.cli.status;

import org.jspecify.annotations.NullMarked;
