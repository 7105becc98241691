/**
 * Redis command metadata. Start with {@code CommandTable}, which finds the {@code CommandSpec} for a request. A spec
 * combines what Redis reports ({@code CommandMetadata}) with the router's own {@code RoutingPolicy}. {@code KeySpec}
 * and {@code KeyFinder} locate the keys, {@code RoutingMode} determines where a request goes, and
 * {@code ReplyAggregation} determines how replies are combined. Other code asks a spec for its {@code CommandTrait}s
 * and its {@code CommandId}, and uses its name only as text.
 */
@NullMarked
package dev.clockwise.wire.internal.command;

import org.jspecify.annotations.NullMarked;
