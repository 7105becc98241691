/**
 * Terminal input and output. Print human-readable lines with the {@code println}, {@code printErr} and {@code warn}
 * methods of {@code Terminal}, which escape control characters, and raw bytes with {@code Output}. {@code TextTable},
 * {@code PanelTable}, {@code Bars} and {@code Styled} format text. {@code BusyIndicator} and {@code ByteProgress} show
 * progress. A subcommand returns one of the {@code ExitCodes} or throws a {@code CliException}.
 */
@NullMarked
package dev.clockwise.cli.terminal;

import org.jspecify.annotations.NullMarked;
