/**
 * Where the bytes of a topology document are kept. Start at {@link Store}.
 * A store reads, replaces by compare-and-set, keeps history entries, and reports changes.
 * It does not understand what it keeps. The source on top of it has all rules about versions.
 */
@NullMarked
package dev.clockwise.topology.store;

import org.jspecify.annotations.NullMarked;
