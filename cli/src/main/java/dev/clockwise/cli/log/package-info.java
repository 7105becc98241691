/**
 * Logging for {@code clockwise up}: one line per event on standard error. {@code Logs} enables logging,
 * {@code LineAppender} formats events, {@code LogRateLimiter} suppresses repeats, and {@code AsyncLineWriter} writes on
 * a dedicated thread. {@code QuietLogback} turns logging off for the other subcommands.
 */
@NullMarked
package dev.clockwise.cli.log;

import org.jspecify.annotations.NullMarked;
