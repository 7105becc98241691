/**
 * Text formatting and decoding. {@link dev.clockwise.topology.internal.text.Formatting} formats numbers, plurals and lists and
 * escapes untrusted text, for error messages, importers, logs and the CLI. {@code Durations} parses durations.
 *
 * <p>{@link dev.clockwise.topology.internal.text.TextDecoder} decodes user-supplied files.
 */
@NullMarked
package dev.clockwise.topology.internal.text;

import org.jspecify.annotations.NullMarked;
