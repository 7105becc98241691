/**
 * The verb {@code import}. {@code ImportCommand} chooses the pools, writes their topology documents and prints the
 * remarks. The configurations are read in the module {@code imports}: start at {@link dev.clockwise.imports.Configuration}.
 */
@NullMarked
package dev.clockwise.cli.imports;

import org.jspecify.annotations.NullMarked;
