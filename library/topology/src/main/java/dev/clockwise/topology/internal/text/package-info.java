/**
 * Conversions between text and values. {@code TextDecoder} decodes users' files. {@code Durations}, {@code Sizes} and
 * {@code HostAndPort} parse and format their values. {@code Formatting} formats numbers and lists, and escapes untrusted
 * text, and {@code RedactedAddress} removes credentials.
 */
@NullMarked
package dev.clockwise.topology.internal.text;

import org.jspecify.annotations.NullMarked;
