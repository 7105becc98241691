/**
 * The steps that every subcommand which changes a topology shares. {@code TopologyChanges} puts a change into words, and
 * {@code TopologyPublisher} writes it to the store.
 */
@NullMarked
package dev.clockwise.cli.change;

import org.jspecify.annotations.NullMarked;
