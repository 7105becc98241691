/**
 * Key input. Subcommands use {@code KeyReader} for files and standard input, and {@code KeyArguments} for the command
 * line. Internally, {@code BlockReader} splits the input into blocks of complete lines, {@code KeyWorkers} distributes
 * the blocks to threads, and keys are delivered as byte ranges in a {@code KeyBatch}.
 *
 * <p>Unless the {@code KeySource} is raw, {@code KeyLineFilter} cleans up the lines and {@code InputWarnings} reports
 * suspicious input. {@code TsvEscaping} escapes keys and ids for tab-separated output, which {@code OwnerFileReader}
 * can read back. {@code FormatDetector} recognizes other file formats, and {@code MonitorLogFilter} reads MONITOR logs.
 */
@NullMarked
package dev.clockwise.cli.keys;

import org.jspecify.annotations.NullMarked;
