/**
 * The log of {@code up}: one line for each event, on standard error. {@code Logs} starts it. {@code LineAppender} writes
 * each event in a {@code LogFormat}, and {@code RateLimit} holds back repeats. {@code QuietLogback} keeps the other verbs silent.
 */
@NullMarked
package dev.clockwise.cli.log;

import org.jspecify.annotations.NullMarked;
