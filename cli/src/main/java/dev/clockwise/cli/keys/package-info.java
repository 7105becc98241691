/**
 * Key input. Subcommands use {@code KeyReader} for files and standard input, and {@code KeyArguments} for the command
 * line. Internally, {@code BlockReader} splits the input into blocks of complete lines, {@code KeyWorkers} distributes
 * the blocks to threads, and keys are delivered as byte ranges in a {@code KeyBatch}.
 *
 * <p>Unless the {@code KeySource} is raw, {@code KeyLineFilter} selects the keys among the lines, with
 * {@code MonitorLogFilter} for MONITOR logs, and {@code KeySyntaxWarning} reports suspicious ones. {@code TsvEscaping}
 * escapes keys and ids for tab-separated output, which {@code OwnerFileReader} can read back.
 */
@NullMarked
package dev.clockwise.cli.keys;

import org.jspecify.annotations.NullMarked;
