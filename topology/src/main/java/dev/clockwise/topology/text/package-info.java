/**
 * Text for people. {@link dev.clockwise.topology.text.Wording} writes numbers, plurals and lists, and escapes text that
 * comes from outside. Error messages, importers, the log and the command all use it.
 */
@NullMarked
package dev.clockwise.topology.text;

import org.jspecify.annotations.NullMarked;
