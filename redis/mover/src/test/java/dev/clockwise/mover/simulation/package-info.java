/**
 * Real routers and movers on a virtual clock and network. A {@code Run} is one seed. Read it first.
 *
 * <p>The stage: {@code World}, {@code Program}, {@code Wire}, {@code ModelServer}, {@code ModelStore}; {@code Cast} has them all.
 * What goes wrong: {@code Plot}, made of {@code Faults}. The judge: {@code Traffic} and {@code KeyHistory}.
 * The test of the judge: {@code Sabotage} takes one {@code Rule} of the protocol away.
 *
 * <p>A {@code ReplicatedRun} is one seed of a replicated fleet, on the same stage. {@code ModelScript} stands for {@code node.lua}.
 * What goes wrong: {@code ReplicationPlot}, made of {@code Scenes} and {@code Outages}. {@code Copies} also judges what the servers
 * hold. {@code ReplicationSabotage} takes one {@code ReplicationRule} away.
 */
package dev.clockwise.mover.simulation;
