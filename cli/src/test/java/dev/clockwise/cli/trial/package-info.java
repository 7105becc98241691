/**
 * End-to-end tests of moves, failovers and upgrades. A <em>trial</em> runs real Redis servers, routers and movers as
 * separate processes, and takes them through a scripted scenario while clients check the replies. For randomized
 * faults, see {@code dev.clockwise.cli.chaos}.
 *
 * <p>Start with {@code OtherServersTrialTest}, a short trial without faults. Then read {@code MoveTrialTest}, which
 * injects faults at each step of a move.
 *
 * <ul>
 *   <li><b>Setup.</b> A {@code Deployment} starts the servers, runs each router and mover as a {@code ChildProcess},
 *       and stops them all on close. Tests of client frameworks use {@code FrameworkFixture} instead.
 *   <li><b>Faults.</b> {@code SteppedMover} holds a move before a chosen step. A {@code ProcessFault} then kills or
 *       suspends a process, or partitions it through the {@code ProxyNetwork}.
 *   <li><b>Checks.</b> {@code ModelWorkload} compares every reply with a {@code KeyspaceModel}.
 *       {@code DurabilityWorkload} checks concurrent writes to shared keys, {@code ClusterWorkload} checks writes to a Redis
 *       Cluster, and {@code PubSubWorkload} checks message delivery.
 *   <li><b>Benchmarks.</b> {@code MoveMeasures} and {@code MoveScaleMeasures} reuse the setup for {@code bench/move}.
 * </ul>
 */
package dev.clockwise.cli.trial;
