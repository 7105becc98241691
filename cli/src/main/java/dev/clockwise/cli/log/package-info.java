/**
 * The log of {@code up}: one line for each event, on standard error. {@code Logs} starts it. {@code LineAppender} turns
 * each event into a line of a {@code LogFormat}, and {@code RateLimit} holds back repeats. {@code LineWriter} writes
 * the lines on a thread of its own. {@code QuietLogback} keeps the other verbs silent.
 */
@NullMarked
package dev.clockwise.cli.log;

import org.jspecify.annotations.NullMarked;
