/**
 * Writing files. A {@code FileTarget} appears whole or not at all. {@code OutputFiles} holds all targets of one command,
 * and refuses to overwrite an input. A new file that may hold passwords or keys has mode 0600.
 * {@code CommentedCopy} saves the comments of a topology file before it is rewritten.
 */
@NullMarked
package dev.clockwise.cli.files;

import org.jspecify.annotations.NullMarked;
