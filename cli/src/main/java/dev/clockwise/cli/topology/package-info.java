/**
 * The verb {@code topology}. {@code TopologyCommand} lists its six verbs, and {@code StoreCommand} is what they share.
 * Each makes a {@code Report}, which has its text and its JSON. {@code ChangeCommand} has the steps of {@code apply} and
 * {@code rollback}. {@code Versions} is what was found in the store.
 * The package {@code plan} works out what moves, and publishes.
 */
@NullMarked
package dev.clockwise.cli.topology;

import org.jspecify.annotations.NullMarked;
