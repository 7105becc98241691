/**
 * File output. {@code AtomicOutputFile} writes one file atomically. {@code OutputFiles} groups the outputs of a command
 * and prevents them from overwriting an input. New files that may contain passwords or keys get mode 0600.
 * {@code CommentBackup} backs up a commented topology file before it is rewritten.
 */
@NullMarked
package dev.clockwise.cli.files;

import org.jspecify.annotations.NullMarked;
