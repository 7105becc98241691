/**
 * The commands of Redis. Begin at {@code CommandTable}: it finds the {@code CommandSpec} of a request. A spec joins
 * what Redis says of a command ({@code ServerCommand}) with what we decided ({@code Handling}). {@code KeySpec} and
 * {@code KeyRule} find the keys. {@code Treatment} says where a request goes, and {@code Gather} says how several
 * replies become one.
 */
@NullMarked
package dev.clockwise.wire.command;

import org.jspecify.annotations.NullMarked;
