/**
 * Parsers for the replies to {@code CLIENT LIST}, {@code INFO} and {@code SCAN}, and the format of connection names. They do no
 * I/O, and are not part of the public API.
 */
@NullMarked
package dev.clockwise.wire.reply;

import org.jspecify.annotations.NullMarked;
