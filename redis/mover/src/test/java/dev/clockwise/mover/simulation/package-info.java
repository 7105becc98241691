/**
 * Real routers and movers on a virtual clock and network. A {@code Run} is one seed. Read it first.
 *
 * <p>The stage: {@code World}, {@code Program}, {@code Wire}, {@code ModelServer}, {@code ModelStore}; {@code Cast} has them all.
 * What goes wrong: {@code Plot}, made of {@code Faults}. The judge: {@code Traffic} and {@code KeyHistory}.
 * The test of the judge: {@code Sabotage} takes one {@code Rule} of the protocol away.
 */
package dev.clockwise.mover.simulation;
