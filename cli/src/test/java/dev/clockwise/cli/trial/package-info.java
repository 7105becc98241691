/**
 * Moves on real processes. {@code MoveTrialTest} checks them, and {@code MoveMeasures} times them for {@code bench/move}.
 *
 * <p>A {@code Site} has servers, a store and routers; each {@code Program} of it can suffer a {@code Mishap}.
 * {@code Traffic} sends commands, and the {@code Model} judges each reply. A {@code Probe} only measures waits.
 */
package dev.clockwise.cli.trial;
