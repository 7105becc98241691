/**
 * Deterministic simulation tests, which run the production router and mover on a virtual clock and network and inject
 * faults. A seed determines the entire run. Start with {@code ReshardingSimulation}, which {@code SimulationTest} runs
 * once per seed.
 *
 * <p><b>Infrastructure.</b> {@code Simulator} schedules all events. A {@code Deployment} holds the components of a run:
 * each router and mover is a {@code SimulatedProcess}, which reads the topology from the {@code ModelStore} and reaches
 * a {@code ModelServer} through a {@code SimulatedConnection}.
 *
 * <p><b>Faults.</b> The seed selects a {@code ReshardingScenario}. A scenario uses {@code FaultTriggers} to choose when
 * a fault starts, {@code FaultInjector} to cause it, and a {@code Gate} to end it. A <i>round</i> is one execution of
 * the scenario, after which all faults end and the invariants are checked.
 *
 * <p><b>Checks.</b> {@code Workload} sends client requests and checks that the replies are linearizable. To show that
 * the checks can fail, {@code ReshardingRuleDisabler} disables one {@code ReshardingRule} at a time.
 *
 * <p><b>Replication.</b> {@code ReplicationSimulation} uses the same infrastructure, with its own
 * {@code ReplicationScenario}, {@code ReplicationFaultInjector} and {@code ReplicationRuleDisabler}.
 * {@code ModelScript} stands in for the Lua replication script, and {@code ReplicaChecker} checks the data on each
 * server.
 */
package dev.clockwise.mover.simulation;
