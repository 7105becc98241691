/**
 * The {@code import} subcommand. {@code ImportCommand} selects pools, writes their topology documents and prints
 * warnings. The parsers are in the {@code imports} module; see {@link dev.clockwise.imports.Configuration}.
 */
@NullMarked
package dev.clockwise.cli.imports;

import org.jspecify.annotations.NullMarked;
