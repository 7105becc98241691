/**
 * Text for and from people. {@link dev.clockwise.topology.text.Wording} writes numbers, plurals and lists, and escapes text
 * that comes from outside. Error messages, importers, the log and the command all use it.
 *
 * <p>{@link dev.clockwise.topology.text.SavedText} reads a file as people saved it. {@code FileStart} describes how it is packed
 * and encoded; {@code GzipStream} and {@code Utf8Stream} undo that.
 */
@NullMarked
package dev.clockwise.topology.text;

import org.jspecify.annotations.NullMarked;
